// `hactl witness add` and `remove`. They either propose their edit to both nodes, or write only
// this node's files.
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <sys/stat.h>
#include <unistd.h>

#include <iterator>
#include <optional>
#include <sstream>
#include <tuple>
#include <utility>

#include "common/config/secret_lines.hpp"
#include "common/config/secrets.hpp"
#include "common/runtime/file_access.hpp"
#include "common/runtime/state_file.hpp"
#include "common/runtime/system_clock.hpp"
#include "common/wire/witness_key.hpp"
#include "tools/hactl/change/commands.hpp"
#include "tools/hactl/change/node_edits.hpp"
#include "tools/hactl/change/pauses.hpp"
#include "tools/hactl/change/proposal.hpp"
#include "tools/hactl/frame/terminal.hpp"
#include "tools/hactl/host/this_host.hpp"

namespace hb::hactl {
namespace {

mode_t widest_mode(const std::string& ha_cf, const std::string& text) {
    const bool is_open = runtime::mode_for_copy(ha_cf) == runtime::kOpenFile;
    return is_open && config::secret_in("ha.cf", text) ? runtime::kClosedFile : ACCESSPERMS;
}

constexpr Duration kWitnessIsSetUpWithin = 15min;
constexpr Duration kWitnessIsLeftWithin = 1min;

struct NewWitness {
    std::string host;
    std::string port;
    std::string key;  // empty: to be made
};

// HOST [PORT], or the line that the other node printed: [hb-witness add] HOST[,PORT] NODES KEY.
std::optional<NewWitness> understand(std::vector<std::string> words) {
    if (words.size() == 1) {  // also the line in quotes
        std::istringstream line(words[0]);
        words.assign(std::istream_iterator<std::string>(line), {});
    }
    if (words.size() > 2 && words[0] == "hb-witness" && words[1] == "add")
        words.erase(words.begin(), words.begin() + 2);
    if (words.size() == 1) return NewWitness{words[0], "", ""};
    if (words.size() == 2) return NewWitness{words[0], words[1], ""};
    if (words.size() != 3 || !config::is_witness_key(words[2])) return std::nullopt;
    const std::size_t comma = words[0].find(',');
    NewWitness wanted{words[0].substr(0, comma), "", words[2]};
    if (comma != std::string::npos) wanted.port = words[0].substr(comma + 1);
    return wanted;
}

// The lines of another witness go; everything else stays as it is. An empty line: none comes.
std::string with_line(const std::string& ha_cf, const std::string& line) {
    std::string text;
    bool is_there = false;
    std::istringstream lines(ha_cf);
    for (std::string one; std::getline(lines, one);) {
        std::string word;
        std::istringstream(one) >> word;
        if (one.starts_with(kWitnessAside)) continue;
        if (line.empty() && (word == "witness" || one == kWitnessComment)) continue;
        if (word != "witness")
            text += one + "\n";
        else if (!std::exchange(is_there, true))
            text += line + "\n";
    }
    if (is_there || line.empty()) return text;
    return fmt::format("{}{}\n{}\n", text, kWitnessComment, line);
}

std::string host_and_port(const config::WitnessHost& witness, char between) {
    return witness.port == config::WitnessHost{}.port
               ? witness.host
               : fmt::format("{}{}{}", witness.host, between, witness.port);
}

void print_removal_of_entry(const config::Loaded& old) {
    if (!old.settings.witness || old.keys.witness.empty()) return;
    fmt::print(
        "To delete the entry that is no longer used, run on {} as root:\n\n  hb-witness remove "
        "{}-{:08x}\n\n",
        old.settings.witness->host, fmt::join(old.settings.nodes, "+"),
        wire::witness_cluster(old.keys.witness));
}

// What the status says for a moment may still stem from the key or the process before, and the
// other node takes each step a little later.
bool witness_comes_to(const Session& session, const Session::Goal& holds, Duration patience,
                      Duration steady) {
    MonoTime since = runtime::now();
    return poll_until(patience + steady, [&] {
        const auto status = control::present_status(session.run_dir);
        if (!status || !holds(*status)) since = runtime::now();
        return runtime::now() >= since + steady;
    });
}

// The admin may have given a printed key to the witness, so a command that is given again must
// print the same one. Until a configuration has the key, it waits in the run directory.
std::string printed_key_file(const Session& session) {
    return session.run_dir + "/printed-witness.key";
}

std::string printed_key_heading(const Session& session, const std::string& host) {
    return fmt::format("{} {} ", session.config_dir, host);
}

std::string printed_or_new_key(const Session& session, const std::string& host,
                               const std::string& present) {
    const std::string heading = printed_key_heading(session, host);
    const std::string text = text_of_file(printed_key_file(session)).value_or("");
    const std::string key = text.starts_with(heading) ? text.substr(heading.size()) : "";
    return config::is_witness_key(key) && key != present ? key : wire::new_witness_key();
}

// Without a run directory, no question and no apply follows that could be interrupted.
void note_printed_key(const Session& session, const NewWitness& wanted) {
    std::ignore = runtime::replace_durably(printed_key_file(session),
                                           printed_key_heading(session, wanted.host) + wanted.key);
}

// A new text of ha.cf, and the key that goes with it. The key is empty if the witness goes.
class WitnessEdit {
  public:
    WitnessEdit(const Session& session, const std::string& line, const std::string& key)
        : session_(session),
          key_(key.empty() ? "" : key + "\n"),
          edited_(with_line(original_, line)),
          proposal_(session, proposed()) {}

    [[nodiscard]] bool decide(const std::string& would) {
        return session_.decide([&] {
            if (edited_ != original_ || key_ != old_key_.value_or(""))
                must(check_writable(key_file_));
            Plan plan = session_.applies ? try_out() : Plan{};
            plan.would = would;
            return plan;
        });
    }

    // A script is not asked, and changes only this node's files.
    [[nodiscard]] bool is_for_both(const char* offer) {
        if (session_.applies) return true;
        if (::isatty(STDOUT_FILENO) != 1 || session_.config_dir != kConfigDir ||
            !control::present_status(session_.run_dir))
            return false;
        // Each node may have an ha.cf of its own, and then the edit of this one is what is wanted.
        if (const auto stop = stop_of([this] { std::ignore = try_out(); }))
            fmt::print("An apply to both nodes would fail: {}\n", stop->what());
        else if (session_.wants(offer))
            return session_.decide([this] { return try_out(); });
        fmt::print("The change is not applied; only the files of this node are edited.\n");
        return false;
    }

    [[nodiscard]] ExitCode apply() {
        const ClusterStatus before = session_.status();
        with_key_file(/*is_trial=*/false, [this] { proposal_.carry_out(); });
        if (key_.empty()) ::unlink(key_file_.c_str());
        ::unlink(printed_key_file(session_).c_str());
        return report_applied(session_, before, proposal_.outcome());
    }

    // With a line and no key the suite would not start. Returns whether a file has changed.
    bool write_here() const {
        expect_untouched();
        const Uninterrupted both;
        const bool has_new_key = !key_.empty() && key_ != old_key_.value_or("");
        if (has_new_key) write_key(key_);
        const auto written =
            edited_ == original_
                ? Result<void>()
                : runtime::rewrite_file(ha_cf_, edited_, widest_mode(ha_cf_, edited_));
        if (!written && has_new_key) write_key(old_key_.value_or(""));
        must(written);
        if (key_.empty()) write_key("");
        ::unlink(printed_key_file(session_).c_str());
        if (has_new_key)
            fmt::print("The secret key for the witness has been written to {}.\n", key_file_);
        return has_new_key || edited_ != original_;
    }

  private:
    [[nodiscard]] Proposed proposed() const {
        Proposed wanted{.names = {"ha.cf"}, .may_repair = true, .if_wrong = ExitCode::kBadConfig};
        if (edited_ != original_) wanted.texts.put({.name = "ha.cf", .text = edited_});
        if (!key_.empty() && key_ != old_key_.value_or(""))
            wanted.texts.put({.name = config::kWitnessKeyFile, .text = key_});
        return wanted;
    }

    void expect_untouched() const {
        if (must(text_of_file(ha_cf_)) != original_)
            refuse("someone else has changed the file meanwhile, so nothing was changed");
    }

    [[nodiscard]] Plan try_out() {
        expect_untouched();
        Plan plan;
        with_key_file(/*is_trial=*/true, [&] { plan = proposal_.try_out(); });
        return plan;
    }

    void write_key(const std::string& text) const {
        if (text.empty())
            ::unlink(key_file_.c_str());
        else
            must(runtime::rewrite_file(key_file_, text, runtime::kClosedFile));
    }

    // hb-master sends a key only if its file exists. Without the line, that file has no effect.
    void with_key_file(bool is_trial, const std::function<void()>& step) const {
        if (old_key_ || key_.empty()) return step();
        const Uninterrupted until_removed;
        write_key(key_);
        const auto stop = stop_of(step);
        const bool is_sent =
            !stop || stop->code == ExitCode::kLost || stop->code == ExitCode::kNotYet;
        if (is_trial || !is_sent) write_key("");
        if (stop) throw Stop(*stop);
    }

    const Session& session_;
    std::string ha_cf_ = session_.config_dir + "/ha.cf";
    std::string key_file_ = session_.config_dir + "/" + config::kWitnessKeyFile;
    std::string original_ = must(text_of_file(ha_cf_), ExitCode::kBadConfig);
    Result<std::string> old_key_ = text_of_file(key_file_);
    std::string key_;
    std::string edited_;
    Proposal proposal_;
};

void print_tolerated_pause(const config::Settings& settings) {
    const auto pause = [&](bool has_witness) {
        return rounded(tolerated_pause(settings.deadtime, settings.keepalive, has_witness));
    };
    fmt::print(
        "With a witness, the owner may pause for {} without a failover, and without one for {}. If "
        "snapshots pause it for longer, raise 'deadtime {}' in ha.cf.\n",
        pause(true), pause(false), to_string(settings.deadtime));
}

std::string checked_witness_line(const NewWitness& wanted, const config::Settings& settings) {
    if (settings.nodes.size() != 2)
        fail(ExitCode::kBadConfig,
             fmt::format("a witness requires exactly two nodes, but ha.cf lists {}",
                         settings.nodes.size()));
    std::string line =
        fmt::format("witness {}{}{}", wanted.host, wanted.port.empty() ? "" : " ", wanted.port);
    for (const config::Diagnostic& d :
         config::parse_ha_cf(with_line("", line)).diagnostics.sorted())
        if (d.severity == config::Severity::kError)
            fail(ExitCode::kUsage,
                 fmt::format("the line '{}' would not be valid in ha.cf: {}", line, d.text));
    return line;
}

}  // namespace

std::string witness_words(const std::string& config_dir) {
    return host_and_port(
        config::load_directory(config_dir).settings.witness.value_or(config::WitnessHost{}), ' ');
}

bool await_witness(const Session& session, Duration patience) {
    const config::Loaded loaded = config::load_directory(session.config_dir);
    if (!loaded.settings.witness) return true;
    const config::WitnessHost& witness = *loaded.settings.witness;
    fmt::print("Waiting for the witness {}. The nodes go on if you interrupt this.\n",
               witness.host);
    const auto counts = [](const ClusterStatus& status) {
        return status.witness && status.witness->heard && status.witness->counts();
    };
    if (witness_comes_to(session, counts, patience, loaded.settings.deadtime)) {
        fmt::print("The witness {} is in use.\n", witness.host);
        return true;
    }
    if (const auto status = control::present_status(session.run_dir);
        status && status->witness && status->witness->heard)
        fmt::print("The witness answers, but is not in use yet: see 'hactl status'.\n");
    else
        fmt::print(
            "The witness does not answer. If it is running, run there as root:\n\n  hb-witness add "
            "{} {} {}\n\n",
            host_and_port(witness, ','), fmt::join(loaded.settings.nodes, ","),
            loaded.keys.witness);
    return false;
}

ExitCode run_witness_add(const Session& session) {
    std::optional<NewWitness> wanted = understand(session.names);
    if (!wanted)
        fail(ExitCode::kUsage,
             "specify the witness's host name or address, optionally followed by a port. If you "
             "have already added the witness on the other node, use the 'hactl witness add' "
             "command that was printed there");
    const std::string ha_cf = session.config_dir + "/ha.cf";
    must(text_of_file(ha_cf), ExitCode::kBadConfig);
    const config::Loaded old = config::load_directory(session.config_dir);
    const std::string line = checked_witness_line(*wanted, old.settings);
    const bool is_first_node = wanted->key.empty();
    const bool is_same_witness = old.settings.witness && old.settings.witness->host == wanted->host;
    if (is_first_node && is_same_witness && !session.new_key) wanted->key = old.keys.witness;
    const bool is_new_key = wanted->key.empty();
    if (is_new_key) wanted->key = printed_or_new_key(session, wanted->host, old.keys.witness);
    WitnessEdit edit(session, line, wanted->key);
    if (!edit.decide(fmt::format("{} would have the line '{}', with {} key", ha_cf, line,
                                 wanted->key == old.keys.witness ? "the same" : "a new")))
        return ExitCode::kDone;
    if (is_first_node && !old.settings.witness) print_tolerated_pause(old.settings);
    if (is_new_key) note_printed_key(session, *wanted);
    const std::string words =
        fmt::format("{}{}{} {} {}", wanted->host, wanted->port.empty() ? "" : ",", wanted->port,
                    fmt::join(old.settings.nodes, ","), wanted->key);
    if (is_first_node)
        fmt::print(
            "Install the package ha-suite-witness on the witness host, then run there as root:\n\n"
            "  hb-witness add {}\n\n",
            words);
    if ((is_first_node || session.applies) &&
        edit.is_for_both(
            "When you have done that, this node's ha.cf can be applied to both nodes.")) {
        if (const ExitCode code = edit.apply(); code != ExitCode::kDone) return code;
        if (!await_witness(session, kWitnessIsSetUpWithin)) return ExitCode::kNotYet;
        if (old.keys.witness != wanted->key) print_removal_of_entry(old);
        return ExitCode::kDone;
    }
    if (edit.write_here())
        fmt::print("The line '{}' has been written to {}.\n", line, ha_cf);
    else
        fmt::print("Nothing has changed: this witness is already configured on this node.\n");
    if (is_first_node)
        fmt::print(
            "If both nodes use the same ha.cf, finish by running on this node:\n\n"
            "  hactl apply ha.cf\n\n"
            "If each node has a different ha.cf, run this command on the other node instead:\n\n"
            "  hactl witness add {}\n\n"
            "That command tells you how to finish.\n",
            words);
    else
        fmt::print("Now run on each node: hactl reload\n");
    return ExitCode::kDone;
}

ExitCode run_witness_remove(const Session& session) {
    const std::string ha_cf = session.config_dir + "/ha.cf";
    const std::string text = must(text_of_file(ha_cf), ExitCode::kBadConfig);
    const config::Loaded old = config::load_directory(session.config_dir);
    if (!config::parse_ha_cf(text).settings.witness && !text.contains(kWitnessAside) &&
        !session.applies) {
        fmt::print("Nothing has changed: no witness is configured in {}.\n", ha_cf);
        return ExitCode::kDone;
    }
    WitnessEdit edit(session, "", "");
    if (!edit.decide(
            fmt::format("the witness would be removed from {}, and its key deleted", ha_cf)))
        return ExitCode::kDone;
    if (edit.is_for_both(
            "This node's ha.cf can now be applied to both nodes, without the witness.")) {
        if (const ExitCode code = edit.apply(); code != ExitCode::kDone) return code;
        const auto is_gone = [](const ClusterStatus& status) { return !status.witness; };
        if (!witness_comes_to(session, is_gone, kWitnessIsLeftWithin, old.settings.deadtime))
            fail(ExitCode::kNotYet,
                 "the nodes still rely on the witness, so keep it running: see 'hactl status'");
        fmt::print("The nodes no longer use a witness.\n");
        print_removal_of_entry(old);
        return ExitCode::kDone;
    }
    edit.write_here();
    fmt::print(
        "The witness has been removed from {}, and the witness key has been deleted.\n"
        "Now run on this node: hactl apply ha.cf\n"
        "Wait until the witness has disappeared from 'hactl status' on both nodes. Then, on the "
        "witness\n"
        "host, look up this cluster's name with 'hb-witness list' and run: hb-witness remove "
        "NAME\n",
        ha_cf);
    return ExitCode::kDone;
}

}  // namespace hb::hactl
