# Real sockets, mounts and processes in namespaces of their own; skipped (77) where that is not allowed.
netns_stories = {
  'hb-agent addresses': {'file': 'source_address_test.cpp', 'cases': 'SourceAddress.*:Announced.*', 'priority': 10},
  'hb-agent filesystem': {'file': 'filesystem_test.cpp', 'cases': 'Filesystem.*:Btrfs.*', 'priority': 10},
  'hb-agent ocf rules': {'file': 'ocf_rules_test.cpp', 'cases': 'Each/OcfRules.*:Alone/MailTo.*:OcfTable.*', 'priority': 10},
  'hb-agent routing': {'file': 'routing_test.cpp', 'cases': 'Routing.*'},
  'hb-comm witness': {'file': 'witness_socket_test.cpp', 'cases': 'WitnessSocketTest.*'},
  'hb-resource addresses': {'file': 'address_service_test.cpp', 'cases': 'AddressServiceTest.*'},
  'hb-resource clients': {'file': 'client_reset_test.cpp', 'cases': 'Clients.*'},
  'hb-resource groups': {'file': 'group_agents_test.cpp', 'cases': 'GroupAgentsTest.*'},
  'hb-resource mounts': {'file': 'mount_watch_test.cpp', 'cases': 'MountWatchTest.*'},
  'hb-resource netlink': {'file': 'netlink_socket_test.cpp', 'cases': 'NetlinkSocketTest.*'},
  'hb-resource shell': {'file': 'resource_daemon_test.cpp', 'cases': 'ResourceDaemonTest.*'},
  'hb-witness': {'file': 'witness_daemon_test.cpp', 'cases': 'RunningWitness.*'},
  'netlink filter': {'file': 'netlink_filter_test.cpp', 'cases': 'NetlinkFilterTest.*'},
}
netns_files = []
netns_cases = []
foreach name, story : netns_stories
  netns_files += story['file']
  netns_cases += story['cases']
endforeach
netns_test = executable('netns_test', 'groups_in_test.cpp', 'netns_main.cpp', 'netns_test.cpp', netns_files,
  cpp_pch: '../pch/gtest.h', include_directories: root_inc, link_depends: [hb_agent, hb_witness],
  cpp_args: '-DHB_AGENT_TYPES="@0@ "'.format(' '.join(hb_agent_types)),
  dependencies: [daemon_dep, paths_dep, gtest_dep, gmock_dep])
foreach name, story : netns_stories
  test(name, netns_test, args: '--gtest_filter=' + story['cases'],
    suite: 'netns', protocol: 'gtest', timeout: 240, priority: story.get('priority', 0))
endforeach

# Cases that no story names.
test('netns others', netns_test, args: '--gtest_filter=-' + ':'.join(netns_cases), suite: 'netns', protocol: 'gtest')

# It hides /proc, which the sanitizers need.
if not get_option('fuzz')
  test('hb-drbd', find_program('python3'), args: [files('drbd_actions_test.py'), hb_drbd], suite: 'netns', timeout: 300)
endif
