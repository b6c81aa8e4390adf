// hactl edit: the admin works on copies, so a refused edit never lies in a live file.
#include <fmt/format.h>
#include <unistd.h>

#include <csignal>

#include "common/config/checks/assess.hpp"
#include "common/runtime/program.hpp"
#include "common/runtime/state_file.hpp"
#include "common/runtime/system_clock.hpp"
#include "daemons/control/client.hpp"
#include "tools/hactl/commands.hpp"
#include "tools/hactl/frame/consent.hpp"

namespace hb::hactl {
namespace {

ExitCode cannot_edit(const std::string& why, ExitCode code = ExitCode::kRefused) {
    fmt::print(stderr, "hactl edit: {}\n", why);
    return code;
}

Result<config::FileSet> texts_in(const std::string& directory,
                                 const std::vector<std::string>& names,
                                 const std::string& suffix = {}) {
    config::FileSet texts;
    for (const std::string& name : names) {
        const std::string path = fmt::format("{}/{}{}", directory, name, suffix);
        const auto text = runtime::read_state_file(path);
        if (!text) return std::unexpected(text.error());
        if (!*text) return failure(path + ": there is no such file");
        texts.put({.name = name, .text = **text});
    }
    return texts;
}

// The copies lie beside the files, so that an interruption or a loss of power loses no work.
class Drafts {
  public:
    explicit Drafts(const ApplyOptions& options)
        : options_(options),
          suffix_(fmt::format(".draft-{}-{}", runtime::wall_time().seconds, ::getpid())) {}

    [[nodiscard]] Result<void> write(const config::FileSet& texts) const {
        for (const config::SharedFile& file : texts.files)
            if (auto written = runtime::replace_durably(path_of(file.name), file.text); !written)
                return written;
        return {};
    }
    [[nodiscard]] Result<config::FileSet> read() const {
        return texts_in(options_.config_dir, options_.names, suffix_);
    }
    void remove() const {
        for (const std::string& name : options_.names)
            ::unlink(path_of(name).c_str());
    }
    void show_place() const {
        for (const std::string& name : options_.names)
            fmt::print(stderr,
                       "Your edit is saved as {}. To use it after all, copy it to {}/{} before you "
                       "run 'hactl apply'.\n",
                       path_of(name), options_.config_dir, name);
    }

    // The variables may hold a command with options. Ctrl-C is the editor's business.
    [[nodiscard]] bool run_editor() const {
        std::vector<std::string> command = {
            "sh", "-c",
            R"(eval exec "${VISUAL:-${EDITOR:-$(command -v editor || echo vi)}}" '"$@"')", "sh"};
        for (const std::string& name : options_.names)
            command.push_back(path_of(name));
        const auto before = std::signal(SIGINT, [](int) {});
        const int code = runtime::run_program(command);
        std::signal(SIGINT, before);
        return code == 0;
    }

  private:
    [[nodiscard]] std::string path_of(const std::string& name) const {
        return fmt::format("{}/{}{}", options_.config_dir, name, suffix_);
    }

    const ApplyOptions& options_;
    std::string suffix_;
};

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

}  // namespace

ExitCode run_edit(ApplyOptions options) {
    if (::geteuid() != 0) return cannot_edit("this command must be run as root");
    if (const auto client = control::Client::connect(options.run_dir); !client)
        return cannot_edit(client.error().text, client.error().code);
    if (options.names.empty()) options.names = {"haresources"};
    const auto original = texts_in(options.config_dir, options.names);
    if (!original) return cannot_edit(original.error().text);
    const Drafts drafts(options);
    if (const auto copied = drafts.write(*original); !copied)
        return cannot_edit(copied.error().text);
    const auto is_untouched = [&] {
        return texts_in(options.config_dir, options.names).value_or(config::FileSet{}) == *original;
    };
    for (;;) {
        const bool has_ended_well = drafts.run_editor();
        const auto edited = drafts.read();
        if (!edited) return cannot_edit(edited.error().text);
        if (has_ended_well && *edited == *original) {
            drafts.remove();
            fmt::print("Nothing has changed.\n");
            return ExitCode::kDone;
        }
        if (const auto synced = drafts.write(*edited); !synced)
            return cannot_edit(synced.error().text);
        const ExitCode code =
            !has_ended_well ? cannot_edit("the editor has failed, so nothing was changed")
            : !is_untouched()
                ? cannot_edit("someone else has changed the file meanwhile, so nothing was changed")
                : apply_edit(options, *edited);
        if ((code == ExitCode::kDone && !options.dry_run) || *edited == *original) {
            drafts.remove();
            return code;
        }
        drafts.show_place();
        if (code != ExitCode::kBadConfig || options.is_sure || !has_terminal()) return code;
        fmt::print(stderr, "You can now correct it in the editor.\n");
        if (!ask_admin(/*is_sure=*/false)) return code;
    }
}

}  // namespace hb::hactl
