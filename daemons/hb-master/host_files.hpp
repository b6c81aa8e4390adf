// HostFiles: the FilesHost of hb-master. Another hb-master does the writing ("hb-master
// --keep-files"), so that the loop waits for no disk.
#pragma once

#include <memory>
#include <string>

#include "common/runtime/child.hpp"
#include "daemons/hb-master/change/files_host.hpp"
#include "daemons/hb-master/suite.hpp"

namespace hb::master {

class HostFiles final : public FilesHost {
  public:
    explicit HostFiles(Suite& suite);

    [[nodiscard]] const config::Loaded& running() const override { return suite_.prepared.loaded; }
    [[nodiscard]] ipc::FilesMemory memory() const override { return suite_.files_memory(); }
    [[nodiscard]] const FileHistory& history() const override { return suite_.memory.history(); }
    void note_texts(const config::FileSet& set) override { suite_.memory.note_texts(set); }
    [[nodiscard]] Result<config::FileSet> read_files() override;
    [[nodiscard]] Result<config::FileSet> take_proposal(std::uint64_t number) override;
    void write(Write how, const config::FileSet& set, Written written) override;
    [[nodiscard]] Result<std::string> seal(const config::FileSet& set,
                                           const ReaderKeys& readers) override {
        return seal_files(set, running().keys, readers);
    }
    [[nodiscard]] Result<std::string> open(const std::string& sealed) override {
        return suite_.reader.open(sealed, running().keys);
    }
    void renew_reader() override { suite_.reader.renew(); }
    void save_change(const config::ClusterChange& change, std::function<void()> saved) override;
    [[nodiscard]] bool is_cancelled(const ChangeNotice& notice) const override;
    [[nodiscard]] config::Settings settings_of(const config::FileSet& texts) const override;

  private:
    Suite& suite_;
    const std::string program_;  // hb-master
    Written written_;
    runtime::Child writer_;
};

}  // namespace hb::master
