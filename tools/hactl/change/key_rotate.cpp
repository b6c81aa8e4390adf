// hactl key rotate: a new key for heartbeats on all nodes, without a moment in which two nodes do
// not understand each other. First all know the new key, then all sign with it, then the old one
// goes. Each step is a `hactl apply` of authkeys, and is done when every configured node has it.
//
// authkeys changes only by these applies. An interrupted run leaves a mark in it; the next one
// repeats the step that the mark stands for, because other nodes may have missed it.
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <unistd.h>

#include <algorithm>
#include <cstdio>
#include <optional>
#include <sstream>
#include <utility>

#include "common/base/text.hpp"
#include "common/compat/releases.hpp"
#include "common/config/host/load.hpp"
#include "common/config/public_keys.hpp"
#include "common/config/secrets.hpp"
#include "common/runtime/state_file.hpp"
#include "daemons/control/client.hpp"
#include "tools/hactl/change/proposal.hpp"
#include "tools/hactl/files.hpp"

namespace hb::hactl {

namespace {

using config::kRotationMark;

ExitCode cannot_rotate(ExitCode code, const std::string& text) {
    fmt::print(stderr, "hactl key rotate: {}\n", text);
    return code;
}

// A comment goes with a key if it quotes that key, as a line does that was commented out.
std::string comments_in(const std::string& text, const config::AuthKeys& keys) {
    std::string comments;
    std::istringstream lines(text);
    for (std::string line; std::getline(lines, line);) {
        const bool has_key = std::ranges::any_of(
            keys.keys, [&](const auto& key) { return line.contains(key.second.key); });
        if (line.starts_with('#') && !line.starts_with(kRotationMark) && !has_key)
            comments += line + "\n";
    }
    return comments;
}

std::optional<std::uint8_t> fresh_key_in(std::string_view text, const config::AuthKeys& keys) {
    const std::size_t at = text.find(kRotationMark);
    if (at == std::string_view::npos) return std::nullopt;
    text.remove_prefix(at + kRotationMark.size());
    const auto index = whole_number<std::uint8_t>(text.substr(0, text.find_first_of("\r\n")));
    return index && keys.keys.contains(*index) ? index : std::nullopt;
}

std::uint8_t free_index(const config::AuthKeys& keys) {
    for (std::size_t i = 1; i < limits::kAuthKeys; ++i) {
        const auto index = static_cast<std::uint8_t>((keys.sign_with + i) % limits::kAuthKeys);
        if (!keys.keys.contains(index)) return index;
    }
    return keys.sign_with;
}

// Why the nodes cannot change their key now; empty if they can.
std::string why_nodes_are_not_ready(const ClusterStatus& status) {
    if (const auto upgraded = expect_upgraded_daemons(status); !upgraded)
        return upgraded.error().text;
    std::vector<std::string_view> away;
    std::vector<std::string_view> old;
    for (std::size_t r = 0; r < status.nodes.size(); ++r) {
        const NodeSummary& node = status.nodes[r];
        if (node_id(r) != status.self && !node.in_view) away.push_back(node.name);
        if (!follows_changes(node.release)) old.push_back(node.name);
    }
    if (!away.empty())
        return fmt::format(
            "{} is unreachable, so it would miss the new key and be locked out of the cluster. "
            "Rotate the key when all nodes are up",
            fmt::join(away, " and "));
    if (!old.empty())
        return fmt::format(
            "{} runs ha-suite 0.1.0 and must be upgraded first. With that version, an eavesdropper "
            "who knows the old key could read the new key",
            fmt::join(old, " and "));
    return {};
}

class Rotation {
  public:
    Rotation(std::string run_dir, control::Client client, std::string comments, bool dry_run)
        : run_dir_(std::move(run_dir)),
          client_(std::move(client)),
          comments_(std::move(comments)),
          dry_run_(dry_run) {}

    // False: not every node has these keys.
    bool step(const config::AuthKeys& keys, std::optional<unsigned> fresh,
              const std::string& what) {
        // The nodes can try only the first step, because each one builds on the one before.
        if (dry_run_ && std::exchange(has_tried_, true)) return true;
        config::FileSet proposal;
        proposal.put({.name = config::kAuthkeysFile,
                      .text = (fresh ? fmt::format("{}{}\n", kRotationMark, *fresh) : "") +
                              comments_ + config::print_authkeys(keys)});
        const auto outcome =
            apply_proposal(client_, run_dir_, proposal, dry_run_, {config::kAuthkeysFile});
        wipe(proposal);
        if (!outcome)
            return no(outcome.error().text +
                      ". Run the command again to continue the key rotation");
        if (outcome->ok && outcome->findings.empty()) {
            fmt::print("{}\n",
                       dry_run_ ? "Dry run: all nodes would accept a new key. Nothing has changed."
                                : what);
            return true;
        }
        std::string why = outcome->ok
                              ? "the key rotation is unfinished on some nodes. The nodes "
                                "can still communicate. Run the command again when all nodes are up"
                              : outcome->text;
        for (const ReloadFinding& f : outcome->findings)
            if (outcome->ok || f.severity == Severity::kError)
                why += fmt::format("\n  {}: {}", f.at, f.text);
        return no(why);
    }

  private:
    static bool no(const std::string& why) {
        static_cast<void>(cannot_rotate(ExitCode::kRefused, why));
        return false;
    }

    std::string run_dir_;
    control::Client client_;
    std::string comments_;
    bool dry_run_;
    bool has_tried_ = false;
};

ExitCode rotate(Rotation& rotation, config::AuthKeys& keys, std::optional<std::uint8_t> marked) {
    const std::uint8_t fresh = marked.value_or(free_index(keys));
    if (!marked) {
        if (fresh == keys.sign_with)
            return cannot_rotate(
                ExitCode::kRefused,
                "cannot add a new key, because all key numbers in authkeys are in use");
        keys.keys[fresh] = {keys.keys.at(keys.sign_with).method, new_key()};
        if (keys.keys[fresh].key.empty())
            return cannot_rotate(ExitCode::kLost,
                                 "the cryptography library libsodium does not work");
    }
    if (keys.sign_with != fresh &&
        !rotation.step(keys, fresh,
                       fmt::format("all nodes have received the new key (number {})", fresh)))
        return ExitCode::kRefused;
    keys.sign_with = fresh;
    if (!rotation.step(keys, fresh,
                       fmt::format("all nodes now sign their heartbeats with key {}", fresh)))
        return ExitCode::kRefused;
    config::AuthKeys last{fresh, {{fresh, keys.keys.at(fresh)}}, {}};
    const bool is_done =
        rotation.step(last, std::nullopt, "the old key has been removed from all nodes");
    config::wipe(last);
    return is_done ? ExitCode::kDone : ExitCode::kRefused;
}

}  // namespace

ExitCode run_key_rotate(const KeyRotateOptions& options) {
    if (::geteuid() != 0)
        return cannot_rotate(ExitCode::kRefused, "this command must be run as root");
    auto client = control::Client::connect(options.run_dir);
    if (!client) return cannot_rotate(client.error().code, client.error().text);
    const auto status = client->status();
    if (!status) return cannot_rotate(status.error().code, status.error().text);
    config::LoadedKeys loaded = config::load_authkeys(options.config_dir);
    for (const config::Diagnostic& d : loaded.diagnostics)
        if (d.severity == config::Severity::kError)
            return cannot_rotate(ExitCode::kBadConfig, to_string(d));
    for (const std::string& why :
         {config::why_no_files_travel(loaded.keys), why_nodes_are_not_ready(*status)})
        if (!why.empty()) return cannot_rotate(ExitCode::kRefused, why);
    std::string text = runtime::read_state_file(options.config_dir + "/authkeys")
                           .value_or(std::nullopt)
                           .value_or("");
    if (!options.dry_run) remove_proposals(options.run_dir);
    Rotation rotation(options.run_dir, std::move(*client), comments_in(text, loaded.keys),
                      options.dry_run);
    const ExitCode code = rotate(rotation, loaded.keys, fresh_key_in(text, loaded.keys));
    config::wipe(loaded.keys);
    config::wipe(text);
    return code;
}

}  // namespace hb::hactl
