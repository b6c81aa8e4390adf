// One node in the random histories of group_files_sim_test.cpp.
#pragma once

#include <array>
#include <map>
#include <memory>
#include <set>

#include "daemons/hb-master/group_files/group_files.hpp"
#include "daemons/hb-membership/views/membership_core.hpp"
#include "daemons/hb-membership/views/peer.hpp"

namespace hb::master::files_sim {

inline constexpr const char* kWeb = "web";

struct Journal {
    TreeChange change;
    Taking taking;
    std::size_t sender = 0;
    bool is_begun = false;
};

struct SimNode {
    // These outlive a restart.
    Tree files;
    std::uint64_t digest = 0;
    bool is_mixed = false;
    TreeRecord record;
    std::optional<Journal> journal;
    FilesNumber seen;
    Tree saved_files;
    TreeRecord saved_record;
    bool fails_test = false;
    bool fails_reload = false;
    bool is_cut_off = false;

    // The suite. An event of an earlier life is dropped.
    std::uint32_t life = 0;
    std::unique_ptr<TreeHost> host;
    std::unique_ptr<GroupFiles> master;  // null: the node is down
    membership::MembershipSettings settings;
    membership::Peers peers;
    std::unique_ptr<membership::FilesAgreement> agreement;
    std::pair<FilesTopic, GroupFilesReport> published;
    GroupFilesReport report;  // as hb-membership has it
    MonoTime step_at = kForever;
    ipc::FilesStanding standing;  // as hb-resource has it
    ipc::GroupUse use{kWeb};
    std::uint64_t starts = 0;
    std::array<MonoTime, 7> lanes{};

    // Only the checkers know these.
    std::map<std::string, std::set<std::uint64_t>> has_had;  // the fingerprints of each path
    std::set<std::uint64_t> has_had_digests;
    std::optional<Taking> taken;
    bool has_unsent = false;        // it has changed the files while it ran the group
    bool was_told_standby = false;  // by the last record that it has begun to store

    void forget_its_past() {
        taken.reset();
        has_unsent = false;
        has_had_digests = {digest};
    }
    // S8: the other node may have kept its own files beside this former owner's version.
    [[nodiscard]] bool would_mix_with(const SimNode& other) const {
        return !record.has_stood_by && !other.has_had_digests.contains(digest);
    }
    std::uint64_t read = 0;   // by the service
    bool is_excused = false;  // the suite cannot help it if the service has read other files
};

}  // namespace hb::master::files_sim
