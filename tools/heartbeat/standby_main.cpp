// hb_standby, hb_takeover: Heartbeat's commands; they wait, and say the truth.
// docs/man/hb_standby.1.
#include <fmt/format.h>

#include <CLI/CLI.hpp>
#include <cstdio>

#include "common/base/version.hpp"
#include "common/runtime/command_line.hpp"
#include "tools/control/subscription.hpp"
#include "tools/heartbeat/standby_words.hpp"
#include "tools/programs.hpp"

namespace hb::heartbeat {
namespace {

using control::ExitCode;

constexpr int kWrongUse = 1;  // as Heartbeat

int code(ExitCode exit_code) {
    return static_cast<int>(exit_code);
}

constexpr const char* name_of(Mover mover) {
    return mover == Mover::kStandby ? "hb_standby" : "hb_takeover";
}

int fail(Mover mover, const control::Trouble& trouble) {
    std::fflush(stdout);
    fmt::print(stderr, "{}: {}\n", name_of(mover), trouble.text);
    return code(trouble.code);
}

int usage(Mover mover, const std::string& wrong) {
    fmt::print(stderr, "{0}: {1}\nusage:\n{0} [all|foreign|local|failback]\n", name_of(mover),
               wrong);
    return kWrongUse;
}

int carry_out(Mover mover, const Move& move, Duration timeout) {
    auto client = control::Client::connect(kRunDir);
    if (!client) return fail(mover, client.error());
    const auto before = client->status();
    if (!before) return fail(mover, before.error());
    if (mover == Mover::kStandby) fmt::print("Going standby [{}].\n", move.word);
    const ipc::AdminRequest request{
        .id = 0, .kind = move.kind, .scope = move.scope, .group = {}, .target = {}};
    const auto answer = client->request(request);
    if (!answer) return fail(mover, answer.error());
    if (!answer->ok) return fail(mover, {ExitCode::kRefused, "refused: " + answer->text});
    fmt::print("{}\n", answer->text);
    std::fflush(stdout);
    const auto waited = control::wait_for(kRunDir, control::Wish(request, *before), timeout);
    if (!waited) return fail(mover, waited.error());
    if (waited->missing.empty()) return code(ExitCode::kDone);
    if (!waited->failed.empty()) return fail(mover, {ExitCode::kNotYet, waited->failed});
    fmt::print(stderr,
               "{}: the request was accepted, but has not completed yet. The current state is:\n",
               name_of(mover));
    for (const std::string& line : waited->missing)
        fmt::print(stderr, "  {}\n", line);
    return code(ExitCode::kNotYet);
}

int move_groups(Mover mover, int argc, char** argv) {
    CLI::App app{
        mover == Mover::kStandby
            ? "Moves resources from this node to the other nodes, and waits until they have moved."
            : "Takes over resources from the other nodes, and waits until they have moved."};
    std::string word = "all";
    unsigned timeout = 300;
    app.add_option(
           "resources", word,
           "which groups to move: all, local (those that prefer this node), foreign (those that "
           "prefer another node) or failback (those that would return to their preferred node)")
        ->type_name("")
        ->capture_default_str();
    app.add_option("--timeout", timeout, "the maximum time to wait, in seconds (1 to 86400)")
        ->type_name("SECONDS")
        ->capture_default_str()
        ->check(CLI::Range(1U, 86400U).description(""));
    try {
        app.parse(argc, argv);
    } catch (const CLI::ExtrasError&) {
        return usage(mover, "too many arguments");
    } catch (const CLI::ParseError& e) {
        return app.exit(e) == 0 ? 0 : kWrongUse;
    }
    const auto move = parse_move(mover, word);
    if (!move) return usage(mover, fmt::format("wrong resources({}).", word));
    return carry_out(mover, *move, std::chrono::seconds(timeout));
}

}  // namespace
}  // namespace hb::heartbeat

int hb::standby_main(int argc, char** argv) {
    using namespace heartbeat;
    const Mover mover =
        runtime::program_name(argc, argv) == "hb_takeover" ? Mover::kTakeover : Mover::kStandby;
    try {
        return move_groups(mover, argc, argv);
    } catch (const std::exception& e) {
        std::fprintf(stderr, "%s: %s\n", name_of(mover), e.what());
        return code(ExitCode::kLost);
    }
}
