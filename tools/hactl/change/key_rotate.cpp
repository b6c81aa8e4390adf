// hactl key rotate: a new key for heartbeats on all nodes, without a moment in which two nodes do
// not understand each other. First all know the new key, then all sign with it, then the old one
// goes. Each step is a `hactl apply` of authkeys, and is done when every configured node has it.
//
// authkeys changes only by these applies. An interrupted run leaves a mark in it; the next one
// repeats the step that the mark stands for, because other nodes may have missed it.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <filesystem>
#include <optional>
#include <sstream>
#include <tuple>
#include <utility>

#include "common/base/text.hpp"
#include "common/config/host/load.hpp"
#include "common/config/public_keys.hpp"
#include "common/config/secrets.hpp"
#include "tools/hactl/change/commands.hpp"
#include "tools/hactl/change/proposal.hpp"
#include "tools/hactl/frame/errand.hpp"
#include "tools/hactl/host/this_host.hpp"

namespace hb::hactl {

namespace {

using config::kRotationMark;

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
std::string why_nodes_are_not_ready(const ClusterStatus& status, const std::string& leaver) {
    std::vector<std::string_view> away;
    for (std::size_t r = 0; r < status.nodes.size(); ++r) {
        const NodeSummary& node = status.nodes[r];
        if (node.name == leaver) continue;
        if (node_id(r) != status.self && !node.in_view) away.push_back(node.name);
    }
    if (!away.empty())
        return fmt::format(
            "{} is unreachable, so it would miss the new key and be locked out of the cluster. "
            "Rotate the key when all nodes are up",
            fmt::join(away, " and "));
    return {};
}

// Those that a killed hactl has left behind may hold a key.
void remove_proposals(const std::string& run_dir) {
    std::error_code ignored;
    for (const auto& entry : std::filesystem::directory_iterator(run_dir, ignored))
        if (entry.path().filename().string().starts_with(config::kProposalPrefix))
            std::filesystem::remove(entry.path(), ignored);
}

class Rotation {
  public:
    explicit Rotation(const Session& session, std::string leaver = {})
        : session_(session), leaver_(std::move(leaver)) {}
    Rotation(const Rotation&) = delete;
    Rotation& operator=(const Rotation&) = delete;
    ~Rotation() { config::wipe(keys_); }

    // The nodes can try only the first step, because each one builds on the one before.
    [[nodiscard]] Plan plan() {
        const ClusterStatus status = session_.status();
        config::LoadedKeys loaded = config::load_authkeys(session_.config_dir);
        keys_ = std::move(loaded.keys);
        for (const config::Diagnostic& d : loaded.diagnostics)
            if (d.severity == config::Severity::kError) fail(ExitCode::kBadConfig, to_string(d));
        refuse_if(config::why_no_files_travel(keys_));
        expect_no_old_node(status);
        refuse_if(why_nodes_are_not_ready(status, leaver_));
        std::string text = must(text_of_file(session_.config_dir + "/authkeys"));
        comments_ = comments_in(text, keys_);
        const std::optional<std::uint8_t> marked = fresh_key_in(text, keys_);
        config::wipe(text);
        fresh_ = marked.value_or(free_index(keys_));
        if (!marked && fresh_ == keys_.sign_with)
            refuse("cannot add a new key, because all key numbers in authkeys are in use");
        if (!marked) keys_.keys[fresh_] = {keys_.keys.at(keys_.sign_with).method, new_key()};
        send(/*is_marked=*/true, /*is_trial=*/true);
        return {.would = "all nodes would accept a new key"};
    }

    void carry_out() {
        const runtime::UniqueFd at_work = lock_errands(session_);
        const Uninterrupted without_terminal{{SIGHUP}};
        remove_proposals(session_.run_dir);
        const auto stop = stop_of([this] { take_steps(); });
        if (stop && !has_begun_) throw Stop(*stop);
        if (stop)
            fail_half_done(*stop,
                           "the nodes still communicate, and accept the old key. Run the command "
                           "again when all nodes are up");
    }

  private:
    void take_steps() {
        if (keys_.sign_with != fresh_) {
            send(/*is_marked=*/true);
            fmt::print("all nodes have received the new key (number {})\n", fresh_);
        }
        keys_.sign_with = fresh_;
        send(/*is_marked=*/true);
        fmt::print("all nodes now sign their heartbeats with key {}\n", fresh_);
        config::AuthKeys last{fresh_, {{fresh_, keys_.keys.at(fresh_)}}, {}};
        config::wipe(keys_);
        keys_ = std::move(last);
        send(/*is_marked=*/false);
        fmt::print("the old key has been removed from all nodes\n");
    }

    void send(bool is_marked, bool is_trial = false) {
        const std::string mark = is_marked ? fmt::format("{}{}\n", kRotationMark, fresh_) : "";
        config::FileSet offer;
        offer.put({.name = config::kAuthkeysFile,
                   .text = mark + comments_ + config::print_authkeys(keys_)});
        auto outcome = offer_files(session_, offer, {config::kAuthkeysFile}, is_trial);
        wipe(offer);
        if (!outcome)
            fail(ExitCode::kRefused,
                 outcome.error().text + ". Run the command again to continue the key rotation");
        // The node that leaves will have no say.
        const auto is_of_leaver = [this](const ReloadFinding& one) { return one.at == leaver_; };
        if (!leaver_.empty() && std::erase_if(outcome->findings, is_of_leaver) > 0 &&
            outcome->findings.empty())
            return;
        expect_accepted(*outcome);
        has_begun_ = has_begun_ || !is_trial;
        std::string missing;
        for (const ReloadFinding& finding : outcome->findings)
            missing += fmt::format("\n  {}: {}", finding.at, finding.text);
        if (!missing.empty()) fail(ExitCode::kRefused, "some nodes lack the new keys" + missing);
    }

    const Session& session_;
    const std::string leaver_;  // only in a trial
    bool has_begun_ = false;
    config::AuthKeys keys_;
    std::uint8_t fresh_ = 0;
    std::string comments_;
};

}  // namespace

void try_key_rotation(const Session& session, const std::string& leaver) {
    const auto stop = stop_of([&] { std::ignore = Rotation(session, leaver).plan(); });
    if (stop)
        fail(stop->code, fmt::format("{}\nThis concerns --rotate-key, without which the command "
                                     "keeps the key.",
                                     stop->what()));
}

ExitCode run_key_rotate(const Session& session) {
    Rotation rotation(session);
    if (!session.decide([&] { return rotation.plan(); })) return ExitCode::kDone;
    rotation.carry_out();
    forget_errand(session, kKeyErrand);
    return ExitCode::kDone;
}

}  // namespace hb::hactl
