#include "tools/hactl/change/witness.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cstdio>
#include <iterator>
#include <optional>
#include <sstream>
#include <thread>
#include <utility>

#include "common/config/host/load.hpp"
#include "common/config/secrets.hpp"
#include "common/runtime/file_access.hpp"
#include "common/runtime/state_file.hpp"
#include "common/runtime/system_clock.hpp"
#include "common/wire/witness_key.hpp"
#include "daemons/control/client.hpp"
#include "tools/hactl/change/first_files.hpp"
#include "tools/hactl/change/node_edits.hpp"
#include "tools/hactl/commands.hpp"
#include "tools/hactl/frame/consent.hpp"

namespace hb::hactl {

namespace {

constexpr Duration kWitnessIsSetUpWithin = 15min;
constexpr Duration kWitnessIsLeftWithin = 1min;

struct NewWitness {
    std::string host;
    std::string port;
    std::string key;  // empty: to be made
};

ExitCode no(const std::string& why, ExitCode code) {
    fmt::print(stderr, "hactl witness: {}\n", why);
    return code;
}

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

// False: the file says that already.
Result<bool> change_file(const std::string& path, const std::string& text, mode_t most) {
    if (runtime::read_state_file(path).value_or(std::nullopt) == text) return false;
    if (const auto done = runtime::rewrite_file(path, text, most); !done)
        return std::unexpected(done.error());
    return true;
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

// A script is not asked, and changes only this node's files.
bool wants_to_apply(const WitnessOptions& options, const char* question) {
    if (options.applies) return true;
    if (!has_terminal() || ::isatty(STDOUT_FILENO) != 1 || options.config_dir != kConfigDir ||
        !control::present_status(options.run_dir))
        return false;
    fmt::print("{}\n", question);
    return ask_admin(/*is_sure=*/false).has_value();
}

ExitCode apply_witness_line(const WitnessOptions& options) {
    std::fflush(stdout);
    return run_apply(
        {.run_dir = options.run_dir, .names = {"ha.cf"}, .config_dir = options.config_dir});
}

// What the status says for a moment may still stem from the key or the process before, and the
// other node takes each step a little later.
bool witness_comes_to(bool (*holds)(const ClusterStatus&), const std::string& run_dir,
                      Duration patience, Duration steady) {
    std::fflush(stdout);
    MonoTime since = runtime::now();
    for (const MonoTime end = since + patience + steady; runtime::now() < end;
         std::this_thread::sleep_for(100ms)) {
        const auto status = control::present_status(run_dir);
        if (!status || !holds(*status))
            since = runtime::now();
        else if (runtime::now() >= since + steady)
            return true;
    }
    return false;
}

ExitCode finish_adding(const WitnessOptions& options, const config::Loaded& old,
                       const NewWitness& wanted) {
    if (const ExitCode code = apply_witness_line(options); code != ExitCode::kDone) return code;
    if (!await_witness(options.config_dir, options.run_dir, kWitnessIsSetUpWithin))
        return ExitCode::kNotYet;
    if (old.keys.witness != wanted.key) print_removal_of_entry(old);
    return ExitCode::kDone;
}

ExitCode finish_removing(const WitnessOptions& options, const config::Loaded& old) {
    if (const ExitCode code = apply_witness_line(options); code != ExitCode::kDone) return code;
    if (!witness_comes_to([](const ClusterStatus& status) { return !status.witness; },
                          options.run_dir, kWitnessIsLeftWithin, old.settings.deadtime))
        return no("the nodes still rely on the witness, so keep it running: see 'hactl status'",
                  ExitCode::kNotYet);
    fmt::print("The nodes no longer use a witness.\n");
    print_removal_of_entry(old);
    return ExitCode::kDone;
}

}  // namespace

std::string witness_words(const std::string& config_dir) {
    return host_and_port(
        config::load_directory(config_dir).settings.witness.value_or(config::WitnessHost{}), ' ');
}

bool await_witness(const std::string& config_dir, const std::string& run_dir, Duration patience) {
    const config::Loaded loaded = config::load_directory(config_dir);
    if (!loaded.settings.witness) return true;
    const config::WitnessHost& witness = *loaded.settings.witness;
    fmt::print("Waiting for the witness {}. The nodes go on if you interrupt this.\n",
               witness.host);
    const auto counts = [](const ClusterStatus& status) {
        return status.witness && status.witness->heard && status.witness->counts();
    };
    if (witness_comes_to(counts, run_dir, patience, loaded.settings.deadtime)) {
        fmt::print("The witness {} is in use.\n", witness.host);
        return true;
    }
    if (const auto status = control::present_status(run_dir);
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

ExitCode run_witness_add(const WitnessOptions& options) {
    std::optional<NewWitness> wanted = understand(options.words);
    if (!wanted)
        return no(
            "specify the witness's host name or address, optionally followed by a port. If you "
            "have already added the witness on the other node, use the 'hactl witness add' command "
            "that was printed there",
            ExitCode::kUsage);
    const std::string ha_cf = options.config_dir + "/ha.cf";
    const auto text = runtime::read_state_file(ha_cf);
    if (!text || !*text)
        return no(text ? ha_cf + ": no such file" : text.error().text, ExitCode::kBadConfig);
    const config::Loaded loaded = config::load_directory(options.config_dir);
    if (loaded.settings.nodes.size() != 2)
        return no(fmt::format("a witness requires exactly two nodes, but ha.cf lists {}",
                              loaded.settings.nodes.size()),
                  ExitCode::kBadConfig);
    const std::string line =
        fmt::format("witness {}{}{}", wanted->host, wanted->port.empty() ? "" : " ", wanted->port);
    for (const config::Diagnostic& d :
         config::parse_ha_cf(with_line("", line)).diagnostics.sorted())
        if (d.severity == config::Severity::kError)
            return no(fmt::format("the line '{}' would not be valid in ha.cf: {}", line, d.text),
                      ExitCode::kUsage);
    const bool is_first_node = wanted->key.empty();
    const bool is_same_witness =
        loaded.settings.witness && loaded.settings.witness->host == wanted->host;
    if (is_first_node && is_same_witness && !options.new_key) wanted->key = loaded.keys.witness;
    if (wanted->key.empty()) wanted->key = wire::new_witness_key();
    if (options.dry_run) {
        fmt::print("Dry run: {} would have the line '{}', with {} key. Nothing has changed.\n",
                   ha_cf, line, wanted->key == loaded.keys.witness ? "the same" : "a new");
        return ExitCode::kDone;
    }
    const std::string key_file = options.config_dir + "/" + config::kWitnessKeyFile;
    const Result<bool> has_new_key =
        change_file(key_file, wanted->key + "\n", runtime::kClosedFile);
    if (!has_new_key) return no(has_new_key.error().text, ExitCode::kRefused);
    const Result<bool> has_new_line = change_file(ha_cf, with_line(**text, line), ACCESSPERMS);
    if (!has_new_line) return no(has_new_line.error().text, ExitCode::kRefused);
    if (*has_new_line) fmt::print("The line '{}' has been written to {}.\n", line, ha_cf);
    if (*has_new_key)
        fmt::print("The secret key for the witness has been written to {}.\n", key_file);
    if (!*has_new_line && !*has_new_key)
        fmt::print("Nothing has changed: this witness is already configured on this node.\n");
    if (!is_first_node) {
        if (options.applies) return finish_adding(options, loaded, *wanted);
        fmt::print("Now run on each node: hactl reload\n");
        return ExitCode::kDone;
    }
    const std::string words =
        fmt::format("{}{}{} {} {}", wanted->host, wanted->port.empty() ? "" : ",", wanted->port,
                    fmt::join(loaded.settings.nodes, ","), wanted->key);
    fmt::print(
        "\nInstall the package ha-suite-witness on the witness host, then run there as root:\n\n"
        "  hb-witness add {}\n\n",
        words);
    if (wants_to_apply(options,
                       "When you have done that, this node's ha.cf can be applied to both nodes."))
        return finish_adding(options, loaded, *wanted);
    fmt::print(
        "If both nodes use the same ha.cf, finish by running on this node:\n\n"
        "  hactl apply ha.cf\n\n"
        "If each node has a different ha.cf, run this command on the other node instead:\n\n"
        "  hactl witness add {}\n\n"
        "That command tells you how to finish.\n",
        words);
    return ExitCode::kDone;
}

ExitCode run_witness_remove(const WitnessOptions& options) {
    const std::string ha_cf = options.config_dir + "/ha.cf";
    const auto read = runtime::read_state_file(ha_cf);
    if (!read) return no(read.error().text, ExitCode::kBadConfig);
    const std::optional<std::string>& text = *read;
    if (!text) return no(ha_cf + ": no such file", ExitCode::kBadConfig);
    const config::Loaded old = config::load_directory(options.config_dir);
    if (!config::parse_ha_cf(*text).settings.witness && !text->contains(kWitnessAside)) {
        if (options.applies && !options.dry_run) return finish_removing(options, old);
        fmt::print("Nothing has changed: no witness is configured in {}.\n", ha_cf);
        return ExitCode::kDone;
    }
    if (options.dry_run) {
        fmt::print(
            "Dry run: the witness would be removed from {}, and its key deleted. Nothing has "
            "changed.\n",
            ha_cf);
        return ExitCode::kDone;
    }
    // The line goes first: with a line and no key the suite would not start.
    if (const auto done = change_file(ha_cf, with_line(*text, ""), ACCESSPERMS); !done)
        return no(done.error().text, ExitCode::kRefused);
    ::unlink((options.config_dir + "/" + config::kWitnessKeyFile).c_str());
    fmt::print("The witness has been removed from {}, and the witness key has been deleted.\n",
               ha_cf);
    if (wants_to_apply(options, "This node's ha.cf can now be applied to both nodes."))
        return finish_removing(options, old);
    fmt::print(
        "Now run on this node: hactl apply ha.cf\n"
        "Wait until the witness has disappeared from 'hactl status' on both nodes. Then, on the "
        "witness\n"
        "host, look up this cluster's name with 'hb-witness list' and run: hb-witness remove "
        "NAME\n");
    return ExitCode::kDone;
}

}  // namespace hb::hactl
