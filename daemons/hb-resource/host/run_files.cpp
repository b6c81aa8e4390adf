#include "daemons/hb-resource/host/run_files.hpp"

#include <map>

#include "common/runtime/state_file.hpp"

namespace hb::resource {
namespace {

std::map<std::string, std::string>& unwritten_texts() {
    static std::map<std::string, std::string> by_path;
    return by_path;
}

}  // namespace

Result<void> write_run_file(const std::string& run_dir, StateFile file, const std::string& text) {
    const std::string path = state_path(run_dir, file);
    Result<void> written = runtime::replace_state_file(path, text);
    if (written)
        unwritten_texts().erase(path);
    else
        unwritten_texts()[path] = text;
    return written;
}

std::optional<HostTrouble> retry_run_files() {
    std::optional<HostTrouble> trouble;
    std::erase_if(unwritten_texts(), [&](const auto& file) {
        const Result<void> written = runtime::replace_state_file(file.first, file.second);
        if (!written)
            trouble = {HostTrouble::Kind::kStateNotSaved, file.first, written.error().text};
        return written.has_value();
    });
    return trouble;
}

}  // namespace hb::resource
