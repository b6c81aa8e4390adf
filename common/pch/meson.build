# Meson precompiles a header anew for each library, which gains nothing where a library is one unity
# file. -Dshared_pch=true does it once for all.
pch_dep = declare_dependency()
if not get_option('shared_pch')
  subdir_done()
endif
assert(not get_option('b_pch'), '-Dshared_pch=true wants -Db_pch=false')

# The compiler takes it only where these options are the same.
alike = [standard, '-pthread', '-fPIE', '-fstack-protector-strong', '-D_FILE_OFFSET_BITS=64', sanitizers,
  '-O' + get_option('optimization'), get_option('cpp_args')]
shared_header = custom_target(input: 'standard.h', output: 'shared.h', command: ['cp', '@INPUT@', '@OUTPUT@'])
shared_pch = custom_target(input: shared_header, output: 'shared.h.gch', depfile: 'shared.d',
  command: [cpp.cmd_array(), alike, '-MD', '-MF', '@DEPFILE@', '-x', 'c++-header', '@INPUT@', '-o', '@OUTPUT@'])
pch_dep = declare_dependency(sources: shared_pch,
  compile_args: ['-pthread', '-include', shared_header.full_path()])
