#include "daemons/helpers/hb-graceful/loaded_files.hpp"

#include <fmt/format.h>
#include <sys/stat.h>

#include <algorithm>
#include <filesystem>

#include "common/base/limits.hpp"
#include "common/config/files_lines.hpp"
#include "common/config/lexer.hpp"
#include "common/runtime/state_file.hpp"
#include "common/runtime/trusted_path.hpp"

namespace hb::graceful {
namespace {

// nginx reads a list of passwords for each request, and certbot writes its own records whenever it
// runs. A reload reads none of them.
bool is_never_loaded(const std::string& path) {
    const auto is_certbots = [&](const char* name) {
        return path.ends_with(fmt::format("/letsencrypt/{}", name));
    };
    return config::is_password_list(path) ||
           std::ranges::any_of(std::array{"accounts", "csr", "keys", "renewal", "renewal-hooks"},
                               is_certbots);
}

// Each function that returns a text says what speaks against the reload, if anything does.
struct FilesWalk {
    const config::KnownProgram& server;
    Duration loaded;
    Directories directories;
    Duration stop_timeout = Duration::max();
    std::size_t files = 0;

    [[nodiscard]] bool is_newer(const struct stat& file) const {
        return (!S_ISDIR(file.st_mode) || directories == Directories::kCounted) &&
               std::chrono::seconds(file.st_ctim.tv_sec) + Duration(file.st_ctim.tv_nsec) > loaded;
    }

    [[nodiscard]] std::string visit(const config::FilesLine& line, const std::string& path) {
        struct stat own{};
        if (config::is_excepted(line, path) || is_never_loaded(path) ||
            ::lstat(path.c_str(), &own) != 0 || S_ISSOCK(own.st_mode))
            return {};
        struct stat target = own;
        ::stat(path.c_str(), &target);
        if (is_newer(own) || (S_ISREG(target.st_mode) && is_newer(target)))
            return fmt::format("{} has not been reloaded since {} was changed", server.name,
                               config::printable(path));
        if (line.user.empty() && !line.test.empty())
            if (const auto weak = runtime::weak_part_of(path))
                return "a user other than root can change " + config::printable(weak->path);
        if (S_ISDIR(own.st_mode)) return visit_directory(line, path);
        if (++files > limits::kTreeFiles) return "its 'files' lines cover too many files";
        if (S_ISREG(target.st_mode) && path.ends_with(server.ending)) {
            const auto text = runtime::read_state_file(path).value_or(std::nullopt).value_or("");
            if (const std::string word =
                    server.reload->has_server_states ? config::word_against_reload(text) : "";
                !word.empty())
                return fmt::format("a reload would do harm with '{}' in {}",
                                   config::printable(word), config::printable(path));
            if (text.contains(server.reload->stop_timeout))
                stop_timeout =
                    std::min(stop_timeout, config::stop_timeout_in(text, *server.reload));
        }
        return {};
    }

    [[nodiscard]] std::string visit_directory(const config::FilesLine& line,
                                              const std::string& path) {
        std::error_code error;
        for (std::filesystem::directory_iterator at(path, error), end; !error && at != end;
             at.increment(error))
            if (std::string why = visit(line, at->path()); !why.empty()) return why;
        return error ? config::printable(path) + " cannot be read" : "";
    }
};

}  // namespace

Result<Duration> examine_files(const std::vector<config::FilesLine>& lines,
                               const config::KnownProgram& server, Duration loaded,
                               Directories directories) {
    FilesWalk walk{server, loaded, directories};
    for (const config::FilesLine& line : lines)
        for (const std::string& path : line.paths)
            if (std::string why = walk.visit(config::without_leftovers(line), path); !why.empty())
                return failure(std::move(why));
    return walk.stop_timeout;
}

}  // namespace hb::graceful
