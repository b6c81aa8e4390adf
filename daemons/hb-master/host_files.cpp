#include "daemons/hb-master/host_files.hpp"

#include <signal.h>
#include <unistd.h>

#include <utility>

#include "common/config/secrets.hpp"
#include "common/runtime/state_file.hpp"
#include "daemons/hb-master/host_disk.hpp"

namespace hb::master {

HostFiles::HostFiles(Suite& suite)
    : suite_(suite),
      program_(find_program(suite.prepared.options.libexec_dir, "hb-master")),
      writer_(suite.loop, {.on_end = [this](const runtime::ChildEnd& end) {
                  std::exchange(written_, nullptr)(end.ok() ? Result<void>() : failure(end.why()));
              }}) {}

Result<config::FileSet> HostFiles::read_files() {
    return read_config_files(host_disk(), suite_.prepared.options.config_dir);
}

Result<config::FileSet> HostFiles::take_proposal(std::uint64_t number) {
    const std::string path = config::proposal_path(suite_.prepared.options.run_dir, number);
    std::string text = runtime::read_state_file(path).value_or(std::nullopt).value_or("");
    ::unlink(path.c_str());
    Result<config::FileSet> set = config::parse_file_set(text);
    config::wipe(text);
    if (!set) return failure(path + " is missing or cannot be read: try again");
    return set;
}

void HostFiles::write(Write how, const config::FileSet& set, Written written) {
    writer_.stop();
    written_ = std::move(written);
    const Options& options = suite_.prepared.options;
    runtime::ChildSpec spec{
        .argv = {program_, "--state-dir", options.state_dir, "--config-dir", options.config_dir,
                 how == Write::kTrial ? "--try-files" : "--keep-files"},
        .program = program_file(program_),
        .input = to_text(set),
        .death_signal = SIGKILL};
    writer_.start(spec);
    config::wipe(spec.input);
}

void HostFiles::save_change(const config::ClusterChange& change, std::function<void()> saved) {
    suite_.state.save(StateFile::kChange, to_text(change),
                      [saved = std::move(saved)](const std::string&) { saved(); });
}

bool HostFiles::is_cancelled(const ChangeNotice& notice) const {
    return ::access(config::cancel_path(suite_.prepared.options.run_dir, notice).c_str(), F_OK) ==
           0;
}

config::Settings HostFiles::settings_of(const config::FileSet& texts) const {
    config::Loaded loaded =
        config::load_directory(suite_.prepared.options.config_dir, running().own_node, {&texts});
    wipe(loaded);
    return loaded.settings;
}

}  // namespace hb::master
