#include "tools/hactl/candidate.hpp"

#include <filesystem>

#include "common/config/lexer.hpp"
#include "common/config/values.hpp"
#include "common/runtime/state_file.hpp"
#include "tools/hactl/private_directory.hpp"

namespace hb::hactl {

std::string kind_of_file(std::string_view text) {
    config::Diagnostics unsaid;
    for (config::Line line : config::split_lines(text, "", config::Comments::kAnywhere, unsaid)) {
        const std::string first = config::to_lower(take_word(line, config::kBlanks).text);
        if (first == "auth") return config::kAuthkeysFile;
        if (first == "node" || first == "keepalive" || first == "deadtime") return "ha.cf";
    }
    return "haresources";
}

Result<config::Loaded> load_with_candidate(const std::string& config_dir, const std::string& path,
                                           std::string as, const std::string& node, bool is_alone) {
    namespace fs = std::filesystem;
    const auto read = runtime::read_state_file(path);
    if (!read) return std::unexpected(read.error());
    const std::optional<std::string>& text = *read;
    if (!text) return failure(path + ": there is no such file");
    if (as.empty()) as = kind_of_file(*text);
    const PrivateDirectory stage;
    if (stage.path().empty()) return failure("cannot create a temporary directory");
    std::error_code ignored;
    for (const auto& entry : fs::directory_iterator(fs::absolute(config_dir), ignored))
        if (entry.path().filename() != as &&
            !(is_alone && entry.path().filename() == "haresources"))
            fs::create_symlink(entry.path(), stage.path() / entry.path().filename(), ignored);
    if (const auto copied = runtime::replace_durably(stage.path() + "/" + as, *text); !copied)
        return std::unexpected(copied.error());
    config::Loaded loaded = config::load_directory(stage.path(), node, config_dir);
    std::erase_if(loaded.diagnostics, [&](const config::Diagnostic& diagnostic) {
        return diagnostic.at.file != as &&
               !fs::exists(stage.path() + "/" + diagnostic.at.file, ignored);
    });
    return loaded;
}

}  // namespace hb::hactl
