// TroubleWatch: collects what is wrong on this host (common/model/host_trouble.hpp), and keeps
// hb-membership told. It asks the suite's processes whether they are there, and kills those that
// SilenceCore gives up; SupervisorCore then starts their successors.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <vector>

#include "common/change/errand_note.hpp"
#include "daemons/hb-master/core/silence_core.hpp"
#include "daemons/hb-master/files_watch.hpp"
#include "daemons/hb-master/local_data_watch.hpp"
#include "daemons/hb-master/suite.hpp"
#include "daemons/lib/skeleton/supervisor_link.hpp"

namespace hb::master {

class TroubleWatch {
  public:
    using SignalClient = std::move_only_function<void(std::size_t client, int signal)>;
    // Adds what other parts of hb-master know.
    using Fill = std::function<void(ipc::HostTroubles&)>;
    TroubleWatch(Suite& suite, const FileOrders& orders, Fill fill, SignalClient signal_client,
                 FilesWatch::OnChange on_edit);

    void daemon_started(Program program);
    void daemon_answered(Program program, const std::optional<HostTrouble>& trouble = {});
    void daemon_ended(Program program);
    // Before its start. One of our own programs gets its channel.
    void client_starts(std::size_t client, runtime::ChildSpec& start);
    void client_ended(std::size_t client);
    void reloaded();
    void cleaned_up(const std::vector<GroupName>& groups) { local_data_.clean_up(groups); }
    // Sends the troubles and the host's record to hb-membership, if they have changed.
    void update();

  private:
    struct Client {
        std::unique_ptr<skeleton::ChildLink> link;
        std::optional<HostTrouble> trouble;  // as it said last
        bool is_listening = false;
    };

    void look() noexcept;
    void ask(Watched who);
    void replace(Watched who);
    void look_at_rotation();
    void look_for_rotator();
    void look_at_errands();
    [[nodiscard]] std::string name_of(Watched who) const;
    [[nodiscard]] HostReadiness readiness() const;
    [[nodiscard]] ipc::HostTroubles report() const;
    void tell();

    Suite& suite_;
    const FileOrders& orders_;
    Fill fill_;
    std::optional<HostTrouble> of_resource_;  // as hb-resource said last
    SignalClient signal_client_;
    SilenceCore silence_;
    LocalDataWatch local_data_;
    FilesWatch files_;
    std::map<std::size_t, Client> clients_;
    unsigned rotation_rests_ = 0;  // looks since the last step of a rotation that is not through
    std::uint64_t files_count_ = 0;
    std::vector<config::ErrandNote> errands_;  // that hactl has left unfinished
    std::optional<off_t> errands_begun_;       // the length of the lock file when they were read
    ipc::HostTroubles told_;
    runtime::Timer timer_;
    runtime::Timer rotation_timer_;
    runtime::Defer update_soon_;  // when SupervisorCore, too, knows of a start or an end
};

}  // namespace hb::master
