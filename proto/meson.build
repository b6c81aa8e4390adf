# Generated code stays in this directory: codec.cpp includes it as a system header, nobody else may.
protoc = find_program('protoc')
protobuf_dep = dependency('protobuf-lite', static: is_portable)

pb_sources = []
foreach name : [
  'admin',
  'comm_membership',
  'comm_resource',
  'connections',
  'control',
  'fence_resource',
  'group_files',
  'health_checker',
  'health_membership',
  'health_resource',
  'hello',
  'master',
  'membership_ipfail',
  'membership_resource',
  'node',
  'reload',
  'settings',
  'witness',
]
  pb_sources += custom_target(
    name + '_pb',
    input: name + '.proto',
    output: [name + '.pb.cc', name + '.pb.h'],
    depfile: name + '.d',
    command: [
      protoc, '--proto_path=@CURRENT_SOURCE_DIR@', '--cpp_out=@OUTDIR@',
      '--dependency_out=@DEPFILE@', '@INPUT@',
    ],
  )
endforeach

pb_inc = include_directories('.', is_system: true)
# It has no use for the precompiled header, and is compiled while that is made.
pb_lib = static_library('hb_pb', pb_sources,
  include_directories: pb_inc, implicit_include_directories: false,
  dependencies: [protobuf_dep.as_system(), get_option('fuzz') ? fuzzed_dep : []], cpp_args: '-w',
  override_options: small_options)

pb_headers = []
foreach target : pb_sources
  pb_headers += target[1]
endforeach

proto_lib = static_library('hb_proto',
  'codec.cpp',
  'reader.cpp',
  pb_headers,
  include_directories: [root_inc, pb_inc], implicit_include_directories: false,
  dependencies: [fmt_dep, fuzzed_dep, protobuf_dep.as_system()],
  override_options: small_options)
