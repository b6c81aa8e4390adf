common_sources += files('kernel_table.cpp', 'local_interfaces.cpp')
daemon_sources += files(
  'kernel_messages.cpp', 'kernel_watch.cpp', 'link_packet.cpp', 'netlink.cpp', 'next_hop.cpp',
  'netlink_filter.cpp', 'packet_socket.cpp', 'inner_networks.cpp', 'tcp_table.cpp',
  'holder_packets.cpp',
)
