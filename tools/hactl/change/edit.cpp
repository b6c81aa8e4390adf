// hactl edit: the admin works on copies, so a refused edit never lies in a live file.
#include <fmt/format.h>
#include <unistd.h>

#include <csignal>

#include "common/config/public_keys.hpp"
#include "common/config/secrets.hpp"
#include "common/runtime/program.hpp"
#include "common/runtime/state_file.hpp"
#include "common/runtime/system_clock.hpp"
#include "tools/hactl/change/commands.hpp"
#include "tools/hactl/change/proposal.hpp"
#include "tools/hactl/frame/command.hpp"
#include "tools/hactl/host/this_host.hpp"

namespace hb::hactl {
namespace {

config::FileSet edited_texts(const Options& options, const std::string& suffix = {}) {
    config::FileSet texts;
    for (const std::string& name : options.names) {
        const std::string path = fmt::format("{}/{}{}", options.config_dir, name, suffix);
        texts.put({.name = name, .text = must(text_of_file(path))});
    }
    return texts;
}

// The copies lie beside the files, so that an interruption or a loss of power loses no work.
class Drafts {
  public:
    explicit Drafts(const Options& options)
        : options_(options),
          suffix_(fmt::format(".draft-{}-{}", runtime::wall_time().seconds, ::getpid())) {}

    void write(const config::FileSet& texts) const {
        for (const config::SharedFile& file : texts.files)
            must(runtime::replace_durably(path_of(file.name), file.text));
    }
    [[nodiscard]] config::FileSet read() const { return edited_texts(options_, suffix_); }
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

    const Options& options_;
    std::string suffix_;
};

// The nodes try the files as they are. What an edit may repair is no reason to refuse yet.
void expect_editable(const Session& session) {
    const ClusterStatus status = session.status();
    expect_no_old_node(status);
    expect_no_change(status);
    config::AuthKeys keys = config::load_authkeys(session.config_dir).keys;
    const std::string weakness = config::why_no_files_travel(keys);
    config::wipe(keys);
    refuse_if(weakness);
    const auto trial = [&](bool is_forced) {
        return must(offer_files(session, {.is_forced = is_forced}, session.names, true));
    };
    const ReloadOutcome outcome = trial(session.force);
    if (!is_refused_by_peers(outcome, status)) return;
    // If --force would help, a peer has an edit of its own, which every new text would overwrite.
    const ReloadOutcome forced = trial(/*is_forced=*/true);
    if (forced.findings != outcome.findings) expect_accepted(outcome, ExitCode::kBadConfig);
    for (const ReloadFinding& finding : outcome.findings)
        fmt::print(stderr, "{}: {}\n", finding.at, finding.text);
    if (session.is_attended() &&
        !session.wants("The other nodes will refuse the file unless your edit corrects this."))
        fail(ExitCode::kRefused, "nothing was changed");
}

ExitCode apply_edit(const Session& session, const config::FileSet& original,
                    const config::FileSet& edited) {
    const ClusterStatus before = session.status();
    Proposal proposal(session, {.texts = edited,
                                .names = session.names,
                                .may_restart = true,
                                .if_wrong = ExitCode::kBadConfig});
    const auto plan = [&] {
        if (edited_texts(session) != original)
            refuse("someone else has changed the file meanwhile, so nothing was changed");
        Plan tried = proposal.try_out();
        std::string changes;
        for (const ReloadChange& change : proposal.outcome().changes)
            changes += in_words(change) + "\n";
        if (!session.dry_run) tried.consequences.insert(0, changes);  // its report lists them
        if (proposal.change() != 0)
            tried.consequences +=
                "ha-suite will restart on all nodes, which by itself stops no group.\n";
        return tried;
    };
    if (session.decide(plan)) proposal.carry_out();
    return report_applied(session, before, proposal.outcome());
}

}  // namespace

ExitCode run_edit(Session& session) {
    if (session.names.empty()) session.names = {"haresources"};
    expect_editable(session);
    const config::FileSet original = edited_texts(session);
    const Drafts drafts(session);
    drafts.write(original);
    for (;;) {
        const bool has_ended_well = drafts.run_editor();
        const config::FileSet edited = drafts.read();
        ExitCode code = ExitCode::kDone;
        const auto stop = stop_of([&] {
            drafts.write(edited);
            if (!has_ended_well) refuse("the editor has failed, so nothing was changed");
            if (edited == original)
                fmt::print("Nothing has changed.\n");
            else
                code = apply_edit(session, original, edited);
        });
        if (stop) {
            print_stop(*stop);
            code = stop->code;
        }
        if ((code == ExitCode::kDone && !session.dry_run) || edited == original) {
            drafts.remove();
            return code;
        }
        drafts.show_place();
        if (code != ExitCode::kBadConfig || !session.wants("You can now correct it in the editor."))
            return code;
    }
}

}  // namespace hb::hactl
