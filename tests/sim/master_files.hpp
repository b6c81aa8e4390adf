// The disk and the seals under FileOrders on a simulated node.
//
// All nodes have the same text in their shared files, so an apply changes numbers and readers'
// keys, and no setting. Only the texts of a change with a restart mean something. A seal is plain
// text that names its readers: real keys are random, and a seed has to replay exactly.
#pragma once

#include <string>

#include "daemons/hb-master/change/file_orders.hpp"
#include "tests/sim/cluster_config.hpp"

namespace hb::sim {

class MasterProcess;
class Node;

// The port and the missing groups as texts, and back.
[[nodiscard]] config::FileSet texts_of(const Timings& files);
[[nodiscard]] Timings with_texts(Timings files, const config::FileSet& texts);

class MasterFiles final : public master::FilesHost {
  public:
    MasterFiles(Node& node, MasterProcess& process);
    [[nodiscard]] config::FileSet& stored() { return stored_; }

    [[nodiscard]] const config::Loaded& running() const override;
    [[nodiscard]] ipc::FilesMemory memory() const override {
        return {stored_.in_force, stored_.seen, reader()};
    }
    [[nodiscard]] const master::FileHistory& history() const override { return history_; }
    void note_texts(const config::FileSet& set) override;
    [[nodiscard]] Result<config::FileSet> read_files() override;
    [[nodiscard]] Result<config::FileSet> take_proposal(std::uint64_t) override;
    void write(Write how, const config::FileSet& set, Written written) override;
    [[nodiscard]] Result<std::string> seal(const config::FileSet& set,
                                           const ReaderKeys& readers) override;
    [[nodiscard]] Result<std::string> open(const std::string& sealed) override;
    void renew_reader() override { renewals_++; }
    void save_change(const config::ClusterChange& change, std::function<void()> saved) override;
    [[nodiscard]] bool is_cancelled(const ChangeNotice&) const override { return false; }
    [[nodiscard]] config::Settings settings_of(const config::FileSet& texts) const override;

  private:
    [[nodiscard]] std::string reader() const;

    Node& node_;
    MasterProcess& process_;
    config::FileSet stored_;  // as hb-master knows it
    master::FileHistory history_;
    unsigned renewals_ = 0;
};

}  // namespace hb::sim
