#include "daemons/guards/hb-health/dns_check.hpp"

#include <ares.h>
#include <arpa/nameser.h>
#include <fmt/format.h>

#include <array>
#include <cerrno>
#include <cstring>
#include <utility>

#include "common/config/check_target.hpp"
#include "daemons/guards/hb-health/dns_verdict.hpp"
#include "daemons/guards/hb-health/library_sockets.hpp"

namespace hb::health {

namespace {

class DnsCheck final : public RunningCheck {
  public:
    DnsCheck(runtime::EventLoop& loop, const config::CheckedServer& server, Made made)
        : made_(std::move(made)), sockets_(loop, [this](int socket, runtime::Readiness ready) {
              ares_process_fd(channel_.get(), ready.readable ? socket : ARES_SOCKET_BAD,
                              ready.writable ? socket : ARES_SOCKET_BAD);
          }) {
        int status = open_channel();
        if (status == ARES_SUCCESS)
            status = ares_set_servers_ports_csv(channel_.get(), server.endpoint().c_str());
        if (status == ARES_SUCCESS)
            ares_query(channel_.get(), server.rest.c_str(), ns_c_in, ns_t_a, on_answer, this);
        else
            made_({fmt::format("the DNS library (c-ares) cannot send the query: {}",
                               ares_strerror(status)),
                   false});
    }

  private:
    struct Destroy {
        void operator()(ares_channel channel) const noexcept { ares_destroy(channel); }
    };

    // Nothing of this host's resolver is used. NOCHECKRESP hands a refusal over as it came.
    int open_channel() {
        std::array<char, 10> no_file{"/dev/null"};
        std::array<char, 2> only_dns{"b"};
        ares_options options{};
        options.flags = ARES_FLAG_NOCHECKRESP | ARES_FLAG_NOSEARCH | ARES_FLAG_NOALIASES;
        options.tries = 1;
        options.lookups = only_dns.data();
        options.resolvconf_path = no_file.data();
        options.sock_state_cb = [](void* self, ares_socket_t socket, int reads, int writes) {
            static_cast<DnsCheck*>(self)->sockets_.watch(socket, reads != 0, writes != 0);
        };
        options.sock_state_cb_data = this;
        ares_channel channel = nullptr;
        const int status = ares_init_options(&channel, &options,
                                             ARES_OPT_FLAGS | ARES_OPT_TRIES | ARES_OPT_LOOKUPS |
                                                 ARES_OPT_RESOLVCONF | ARES_OPT_SOCK_STATE_CB);
        channel_.reset(channel);
        return status;
    }

    static void on_answer(void* self, int status, int /*timeouts*/, unsigned char* answer,
                          int size) noexcept {
        if (status == ARES_EDESTRUCTION) return;
        const Made& made = static_cast<DnsCheck*>(self)->made_;
        if (answer != nullptr)
            made({.problem = dns_problem({answer, static_cast<std::size_t>(size)})});
        else if (status == ARES_ECONNREFUSED)
            made({.problem = std::strerror(ECONNREFUSED)});
        else
            made({.problem = ares_strerror(status)});
    }

    Made made_;
    LibrarySockets sockets_;
    std::unique_ptr<ares_channeldata, Destroy> channel_;  // last: its end calls back
};

}  // namespace

std::unique_ptr<RunningCheck> start_dns_check(runtime::EventLoop& loop,
                                              const config::HealthCheck& check, Made made) {
    return std::make_unique<DnsCheck>(loop, config::server_of(check).value(), std::move(made));
}

}  // namespace hb::health
