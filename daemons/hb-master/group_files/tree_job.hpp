// TreeJob: one piece of work on the files of a group. A child of hb-master does it, so that a slow
// disk, test or reload never holds hb-master up.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "common/base/event.hpp"
#include "common/model/file_tree.hpp"
#include "daemons/hb-master/group_files/post.hpp"
#include "daemons/hb-master/group_files/tree_rules.hpp"

namespace hb::master {

struct TreeJob {
    enum class Kind : std::uint8_t {
        kRecover,  // undoes a switch that was not kept, and returns the record
        kLook,     // lists the files, and tests them unless their digest is `tested`
        kTest,     // tests files that cannot be listed, unless root must not obey them
        kAsk,      // returns a question for `reader`
        kAnswer,   // returns the answer to `letter`
        kCompare,  // saves what the answer `letter` differs in, and adds to `record` what is equal
        kStage,    // prepares the switch to the answer `letter`, and returns its record and digest
        kSwitch,
        kKeep,  // stores `record`, after which a switch is no longer undone
        kReload,
    };

    Kind kind{};
    std::uint64_t tested = 0;
    bool reads_all = false;  // kLook: it trusts no remembered hash
    Letter letter = {};      // kAsk: it has no text yet
    std::string reader = {};
    bool is_to_compare = false;
    Taking taking = {};
    std::string refusal = {};  // kAnswer: the answer is only this
    TreeRecord record = {};
    std::vector<std::string> restarts = {};  // kReload: units

    // Every job has these.
    std::uint64_t key = 0;
    FilesLines lines = {};
    bool is_owner = false;
    bool is_by_file = false;
    std::vector<std::string> addresses = {};       // of the group
    std::vector<std::string> late_addresses = {};  // those that come after its web server
};

// What the keeper of a group's files needs of its machine.
class TreeHost {
  public:
    using Done = std::function<void(TreeResult)>;

    virtual ~TreeHost() = default;
    // Calls `done` later, also if the job cannot be started.
    virtual void run(TreeJob job, Done done) = 0;
    virtual void log(const Event& event) = 0;
    [[nodiscard]] virtual std::uint64_t random() = 0;
};

}  // namespace hb::master
