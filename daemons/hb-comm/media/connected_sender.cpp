#include "daemons/hb-comm/media/connected_sender.hpp"

#include <sys/socket.h>

#include <cerrno>
#include <utility>

namespace hb::comm {

void ConnectedSender::connect(runtime::UniqueFd socket, const runtime::SocketAddress& to) {
    socket_ = std::move(socket);
    if (::connect(socket_.get(), &to.any, size_of(to)) != 0) close();
}

bool ConnectedSender::send(std::string_view datagram) {
    if (!socket_) return false;
    if (::send(socket_.get(), datagram.data(), datagram.size(), MSG_DONTWAIT) >= 0) return true;
    // The medium's own socket says what is wrong, and follows a source address that changed.
    if (errno != EAGAIN) close();
    return false;
}

}  // namespace hb::comm
