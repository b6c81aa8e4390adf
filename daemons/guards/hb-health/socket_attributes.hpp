// Reads the attributes that come with a socket in the kernel's tables (common/net/tcp_table.hpp).
#pragma once

#include <sys/stat.h>
#include <sys/sysmacros.h>

#include <cstdint>

#include "common/net/tcp_table.hpp"

// These come after the C library's, which define some of the same types.
#include <netlink/attr.h>
#include <netlink/msg.h>

namespace hb::health {

// Returns zeros if the message lacks the attribute.
template <typename Value>
Value socket_attribute(nlmsghdr& message, int header_bytes, int type) {
    Value value{};
    nla_memcpy(&value, nlmsg_find_attr(&message, header_bytes, type), sizeof value);
    return value;
}

// For the message of a Unix socket.
inline bool is_bound_to_file(nlmsghdr& message, const struct stat& file) {
    constexpr unsigned kMinorBits = 20;  // in the kernel's own form of a device number
    const auto bound =
        socket_attribute<unix_diag_vfs>(message, sizeof(unix_diag_msg), UNIX_DIAG_VFS);
    return bound.udiag_vfs_ino == static_cast<std::uint32_t>(file.st_ino) &&
           bound.udiag_vfs_dev == (major(file.st_dev) << kMinorBits | minor(file.st_dev));
}

}  // namespace hb::health
