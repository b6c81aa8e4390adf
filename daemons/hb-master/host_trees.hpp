// HostTrees: the TreeHost of a real node. Each job runs in a fork of hb-master, named hb-files,
// which ends with the job. hb-master holds the inotify instances in which those children set
// watches.
#pragma once

#include <functional>
#include <list>
#include <map>
#include <memory>
#include <string>

#include "common/runtime/child_process.hpp"
#include "daemons/hb-master/group_files/tree_job.hpp"
#include "daemons/hb-master/suite.hpp"

namespace hb::master {

class HostTrees final : public TreeHost {
  public:
    // It gets the key of a group, and the name of a file in one of its directories.
    using Touched = std::function<void(std::uint64_t, const std::string&)>;
    HostTrees(Suite& suite, Touched touched);

    void run(TreeJob job, Done done) override;
    void log(const Event& event) override { suite_.log.log(event); }
    [[nodiscard]] std::uint64_t random() override;

    [[nodiscard]] const std::string& public_key() const { return reader_.public_key(); }

  private:
    struct Watch {
        runtime::UniqueFd fd;
        std::unique_ptr<runtime::FdEvent> event;
    };
    struct Child {
        runtime::UniqueFd output;
        Done done;
        std::unique_ptr<runtime::ChildProcess> process = {};
        std::optional<std::string> failure = {};  // it has ended; empty: `output` has its result
    };

    [[nodiscard]] int watches_of(std::uint64_t key);
    void read_events(std::uint64_t key) noexcept;
    void deliver() noexcept;

    Suite& suite_;
    Touched touched_;
    wire::SealReader reader_;
    std::map<std::uint64_t, Watch> watches_;
    std::list<Child> children_;
    runtime::Defer ended_;
};

}  // namespace hb::master
