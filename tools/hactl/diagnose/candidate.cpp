#include "tools/hactl/diagnose/candidate.hpp"

#include <filesystem>

#include "common/config/lexer.hpp"
#include "common/config/values.hpp"
#include "tools/hactl/host/this_host.hpp"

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

Result<config::Loaded> assess_candidate(config::Inquiry inquiry, const std::string& path,
                                        std::string as) {
    namespace fs = std::filesystem;
    const Result<std::string> text = text_of_file(path);
    if (!text) return std::unexpected(text.error());
    if (as.empty()) as = kind_of_file(*text);
    const config::FileSet files{.files = {{.name = as, .text = *text}}};
    inquiry.texts = {.files = &files,
                     .lacks_haresources = inquiry.texts.lacks_haresources && as != "haresources"};
    config::Loaded loaded = config::assess(inquiry).loaded;
    std::erase_if(loaded.diagnostics, [&](const config::Diagnostic& diagnostic) {
        const std::string& file = diagnostic.at.file;
        std::error_code ignored;
        return file != as && ((inquiry.texts.lacks_haresources && file == "haresources") ||
                              !fs::exists(fs::path(inquiry.config_dir) / file, ignored));
    });
    return loaded;
}

}  // namespace hb::hactl
