common_sources += files(
  'arp_packet.cpp', 'cluster_digest.cpp', 'data_password.cpp', 'key_ring.cpp', 'envelope.cpp', 'heartbeat_frame.cpp',
  'line_framing.cpp', 'ndp_packet.cpp', 'peer_order.cpp', 'reassembly.cpp', 'sealed_text.cpp', 'witness_key.cpp',
  'witness_talk.cpp', 'page_seal.cpp', 'knock_packet.cpp',
)
