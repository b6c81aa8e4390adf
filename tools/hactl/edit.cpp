// hactl edit: the admin works on copies, so a refused edit never lies in a live file.
#include <fmt/format.h>
#include <unistd.h>

#include "common/config/assess.hpp"
#include "common/runtime/program.hpp"
#include "common/runtime/state_file.hpp"
#include "common/runtime/system_clock.hpp"
#include "daemons/control/client.hpp"
#include "tools/hactl/commands.hpp"
#include "tools/hactl/consent.hpp"
#include "tools/hactl/private_directory.hpp"

namespace hb::hactl {
namespace {

ExitCode cannot_edit(const std::string& why, ExitCode code = ExitCode::kRefused) {
    fmt::print(stderr, "hactl edit: {}\n", why);
    return code;
}

Result<config::FileSet> texts_in(const std::string& directory,
                                 const std::vector<std::string>& names) {
    config::FileSet texts;
    for (const std::string& name : names) {
        const std::string path = fmt::format("{}/{}", directory, name);
        const auto text = runtime::read_state_file(path);
        if (!text) return std::unexpected(text.error());
        if (!*text) return failure(path + ": there is no such file");
        texts.put({.name = name, .text = **text});
    }
    return texts;
}

// The variables may hold a command with options.
bool run_editor(const std::string& directory, const std::vector<std::string>& names) {
    std::vector<std::string> command = {
        "sh", "-c", R"(eval "${VISUAL:-${EDITOR:-$(command -v editor || echo vi)}}" '"$@"')", "sh"};
    for (const std::string& name : names)
        command.push_back(fmt::format("{}/{}", directory, name));
    return runtime::run_program(command) == 0;
}

ExitCode apply_edit(ApplyOptions options, const config::FileSet& edited) {
    const config::Loaded loaded = config::assess({.purpose = config::Purpose::kCheck,
                                                  .config_dir = options.config_dir,
                                                  .run_dir = options.run_dir,
                                                  .texts = {&edited}})
                                      .loaded;
    // The nodes name the errors, because they use the running text of the other files.
    for (const config::Diagnostic& finding : loaded.diagnostics)
        if (finding.severity == Severity::kWarning) fmt::print(stderr, "{}\n", to_string(finding));
    options.restart = true;
    options.texts = edited;
    for (config::SharedFile& file : options.texts.files)
        file.edited_ms = runtime::wall_time().seconds * 1000 + 999;
    return run_apply(options);
}

void keep_refused(const config::FileSet& edited, const std::string& config_dir) {
    for (const config::SharedFile& file : edited.files) {
        const std::string path = fmt::format("{}/{}.not-applied", config_dir, file.name);
        if (const Result<void> kept = runtime::replace_durably(path, file.text))
            fmt::print(stderr, "Your edit is saved as {}.\n", path);
        else
            fmt::print(stderr, "Your edit cannot be saved ({}). This is its text:\n{}",
                       kept.error().text, file.text);
    }
}

}  // namespace

ExitCode run_edit(ApplyOptions options) {
    if (::geteuid() != 0) return cannot_edit("this command must be run as root");
    if (const auto client = control::Client::connect(options.run_dir); !client)
        return cannot_edit(client.error().text, client.error().code);
    if (options.names.empty()) options.names = {"haresources"};
    const auto original = texts_in(options.config_dir, options.names);
    if (!original) return cannot_edit(original.error().text);
    const PrivateDirectory copies;
    if (copies.path().empty()) return cannot_edit("cannot create a directory in /run");
    for (const config::SharedFile& file : original->files)
        if (auto copied = runtime::replace_durably(copies.path() + "/" + file.name, file.text);
            !copied)
            return cannot_edit(copied.error().text);
    const auto is_untouched = [&] {
        return texts_in(options.config_dir, options.names).value_or(config::FileSet{}) == *original;
    };
    for (;;) {
        const bool has_ended_well = run_editor(copies.path(), options.names);
        const auto edited = texts_in(copies.path(), options.names);
        if (!edited) return cannot_edit(edited.error().text);
        if (has_ended_well && *edited == *original) {
            fmt::print("Nothing has changed.\n");
            return ExitCode::kDone;
        }
        const ExitCode code =
            !has_ended_well ? cannot_edit("the editor has failed, so nothing was changed")
            : !is_untouched()
                ? cannot_edit("someone else has changed the file meanwhile, so nothing was changed")
                : apply_edit(options, *edited);
        if (code == ExitCode::kDone || *edited == *original) return code;
        keep_refused(*edited, options.config_dir);
        if (code != ExitCode::kBadConfig || options.is_sure || !has_terminal()) return code;
        fmt::print(stderr, "You can now correct it in the editor.\n");
        if (!ask_admin(/*is_sure=*/false)) return code;
    }
}

}  // namespace hb::hactl
