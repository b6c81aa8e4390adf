// FilesHost: the disk and the seals under FileOrders and ChangeKeeper, on a real or a simulated
// node.
#pragma once

#include <cstdint>
#include <functional>
#include <string>

#include "common/config/loaded.hpp"
#include "common/ipc/files.hpp"
#include "daemons/hb-master/change/file_rules.hpp"

namespace hb::master {

class FilesHost {
  public:
    // These are try_storing_files() and store_files() of file_store.hpp.
    enum class Write : std::uint8_t { kTrial, kKeep };
    using Written = std::function<void(const Result<void>&)>;

    virtual ~FilesHost() = default;
    [[nodiscard]] virtual const config::Loaded& running() const = 0;
    [[nodiscard]] virtual ipc::FilesMemory memory() const = 0;
    [[nodiscard]] virtual const FileHistory& history() const = 0;
    virtual void note_texts(const config::FileSet& set) = 0;

    // Reads the shared files from the configuration directory.
    [[nodiscard]] virtual Result<config::FileSet> read_files() = 0;
    // Reads a proposal of root and removes it, so that it serves one request.
    [[nodiscard]] virtual Result<config::FileSet> take_proposal(std::uint64_t number) = 0;
    // Begins to write beside the loop. `written` is called later.
    virtual void write(Write how, const config::FileSet& set, Written written) = 0;

    [[nodiscard]] virtual Result<std::string> seal(const config::FileSet& set,
                                                   const ReaderKeys& readers) = 0;
    [[nodiscard]] virtual Result<std::string> open(const std::string& sealed) = 0;
    // Afterwards no seal opens that was made for the earlier key of this node.
    virtual void renew_reader() = 0;

    // Writes the record beside the loop, as often as it takes, and then calls `saved`.
    virtual void save_change(const config::ClusterChange& change, std::function<void()> saved) = 0;
    // Whether root has run `hactl apply --cancel`.
    [[nodiscard]] virtual bool is_cancelled(const ChangeNotice& notice) const = 0;
    [[nodiscard]] virtual config::Settings settings_of(const config::FileSet& texts) const = 0;
};

}  // namespace hb::master
