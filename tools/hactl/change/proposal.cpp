#include "tools/hactl/change/proposal.hpp"

#include <sodium.h>
#include <unistd.h>

#include <filesystem>
#include <utility>

#include "common/compat/releases.hpp"
#include "common/config/secrets.hpp"
#include "common/runtime/state_file.hpp"

namespace hb::hactl {

using control::ExitCode;
using control::Trouble;

control::Outcome<void> expect_upgraded_daemons(const ClusterStatus& status) {
    if (follows_changes(status.nodes.at(rank(status.self)).release)) return {};
    return std::unexpected(Trouble{ExitCode::kRefused,
                                   "refused: this node is still running the daemons of ha-suite "
                                   "0.1.0. Run 'hactl upgrade' to finish the upgrade"});
}

control::Outcome<ReloadOutcome> apply_proposal(control::Client& client, const std::string& run_dir,
                                               const config::FileSet& proposal, bool dry_run,
                                               std::vector<std::string> names) {
    if (::geteuid() != 0)
        return std::unexpected(
            Trouble{ExitCode::kRefused, "refused: this command must be run as root"});
    if (::sodium_init() < 0)
        return std::unexpected(Trouble{
            ExitCode::kLost, "the cryptography library libsodium could not be initialised"});
    std::uint64_t number = 0;
    while (number == 0)
        ::randombytes_buf(&number, sizeof number);
    const std::string path = config::proposal_path(run_dir, number);
    std::string text = to_text(proposal);
    const Result<void> written = runtime::replace_durably(path, text);
    config::wipe(text);
    if (!written) return std::unexpected(Trouble{ExitCode::kRefused, written.error().text});
    auto outcome = client.apply(dry_run, std::move(names), number);
    ::unlink(path.c_str());
    return outcome;
}

void remove_proposals(const std::string& run_dir) {
    std::error_code ignored;
    for (const auto& entry : std::filesystem::directory_iterator(run_dir, ignored))
        if (entry.path().filename().string().starts_with(config::kProposalPrefix))
            std::filesystem::remove(entry.path(), ignored);
}

}  // namespace hb::hactl
