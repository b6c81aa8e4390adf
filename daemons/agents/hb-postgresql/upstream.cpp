#include "daemons/agents/hb-postgresql/upstream.hpp"

#include "common/base/text.hpp"
#include "daemons/agents/hb-postgresql/configuration.hpp"
#include "daemons/agents/hb-postgresql/credentials.hpp"
#include "daemons/agents/hb-postgresql/programs.hpp"
#include "daemons/agents/hb-postgresql/server_proof.hpp"

namespace hb::postgresql {
namespace {

Settings peer_parameters(const Instance& instance, const std::string& host,
                         Milliseconds connect_limit) {
    return {{"host", host},
            {"port", port_of(instance)},
            {"user", std::string(kPeerRole)},
            {"passfile", instance.password_file()},
            {"application_name", "ha-suite"},  // no NAME has a hyphen
            {"gssencmode", "disable"},
            {"connect_timeout", std::to_string(connect_limit / 1s)},
            // `rejoin` has no time limit, so the kernel has to notice a dead peer.
            {"keepalives_idle", "5"},
            {"keepalives_interval", "2"},
            {"keepalives_count", "5"}};
}

// Returns 0 if the driver may choose among the installed versions.
int local_version(const Instance& instance) {
    if (instance.version != 0 || instance.options.bindir.empty()) return instance.version;
    int version = 0;
    run_tool({instance.program("postgres"), "--version"}, {}, [&](std::string_view line) {
        line.remove_prefix(std::min(line.find_first_of("0123456789"), line.size()));
        std::from_chars(line.data(), line.data() + line.size(), version);
    });
    return version;
}

Lsn segment_bytes(Connection& primary) {
    const auto text = primary.value("SHOW wal_segment_size");
    Lsn number = 0;
    std::from_chars(text.data(), text.data() + text.size(), number);
    if (number == 0 || number > 1024)
        fail("the primary reported an invalid wal_segment_size: {}", text);
    return number << (text.ends_with("GB") ? 30U : 20U);
}

// The primary learns this node's addresses, or a new password, at the same time as this node calls.
Connection connect_when_admitted(const Settings& parameters, const std::string& peer,
                                 Milliseconds limit) {
    const Deadline deadline(2s);
    for (auto pause = 50ms;; pause *= 2) {
        try {
            return {parameters, peer, limit};
        } catch (const Failure& refusal) {
            const std::string_view reason = refusal.what();
            if (deadline.has_passed() || (!reason.contains("pg_hba.conf") &&
                                          !reason.contains("password authentication failed")))
                throw;
        }
        std::this_thread::sleep_for(pause);
    }
}

}  // namespace

Connection Upstream::connect(const Settings& more) const {
    auto parameters = parameters_;
    parameters.insert(more.begin(), more.end());
    parameters.merge(proof_for_driver(options_));
    const auto peer = fmt::format("PostgreSQL at {} port {}", host_, value_of(parameters, "port"));
    try {
        auto connection = connect_when_admitted(parameters, peer, connect_limit_);
        connection.set_limit(30s);
        return connection;
    } catch (const Failure& refusal) {
        const std::string_view reason = refusal.what();
        if (reason.contains("password authentication failed"))
            fail(
                "{} rejected the password for the PostgreSQL role {}. Check that all nodes have "
                "the same signing key in authkeys. If someone changed the password, run 'hactl key "
                "rotate' to reset it",
                peer, kPeerRole);
        if (reason.contains("pg_hba.conf"))
            fail(
                "{} does not allow the connection in pg_hba.conf. Only a primary that ha-suite has "
                "promoted can be replicated, and only from the addresses of the nodes",
                peer);
        throw;
    }
}

Upstream::Upstream(const Instance& instance, std::string host, Milliseconds connect_limit)
    : host_(std::move(host)),
      connect_limit_(connect_limit),
      local_wal_(instance.data / "pg_wal"),
      options_(instance.options),
      parameters_(peer_parameters(instance, host_, connect_limit)),
      replication_(connect({{"replication", "true"}})),
      version_(replication_->major_version()) {
    if (const int local = local_version(instance); local != 0 && local != version_)
        fail(
            "{} runs PostgreSQL {}, but this node has PostgreSQL {}; both nodes need the same "
            "major version",
            host_, version_, local);
    const auto system = replication_->row("IDENTIFY_SYSTEM", 3);
    const auto lineage = whole_number<std::uint64_t>(system[0]);
    const auto timeline = whole_number<std::uint32_t>(system[1]);
    if (!lineage || !timeline) fail("{} gave a malformed answer to IDENTIFY_SYSTEM", host_);
    lineage_ = *lineage;
    if (*timeline > 1)
        history_text_ = replication_->row(fmt::format("TIMELINE_HISTORY {}", *timeline), 2)[1];
    auto history = parse_history(*timeline, history_text_);
    if (!history)
        fail("the timeline history file on {} is invalid, because {}", host_, history.error().text);
    history_ = std::move(*history);
    if (history_.back().token.empty() || replication_->value("SHOW in_hot_standby") != "off")
        fail(
            "ha-suite replicates only from a primary that it has promoted, and it did not promote "
            "the server at {}",
            host_);
}

void Upstream::require_can_serve(const History& copy, Lsn copy_end) {
    // An open stream that is not read would hold up a clean stop of the primary.
    auto primary = std::move(*replication_);
    replication_.reset();
    // The copy may have received more since the constructor asked.
    const auto end = parse_lsn(primary.row("IDENTIFY_SYSTEM", 3)[2]);
    if (!end) fail("{} gave a malformed answer to IDENTIFY_SYSTEM", host_);
    const auto where =
        fmt::format("position {} on timeline {}", lsn_text(copy_end), copy.back().number);
    switch (relate(copy, copy_end, history_, *end)) {
        case Relation::kDiverged:
            throw Failure(fmt::format("the local database contains writes that are missing on {}. "
                                      "The local WAL ends at {}",
                                      host_, where),
                          Exit::kNeedsRejoin);
        case Relation::kPrimaryLost:
            throw Failure(
                fmt::format("the primary {} has lost writes that it had already replicated. It "
                            "might have been restored from a backup. The local WAL ends at {}",
                            host_, where),
                Exit::kPrimaryLostWrites);
        case Relation::kContained:
            break;
    }
    const Lsn segment = segment_bytes(primary);
    // The standby would ask for the rest of that record, which the new timeline does not have.
    if (const auto timeline = copy.back().number;
        timeline_at(history_, copy_end) != timeline &&
        leaves_segment(read_text(local_wal_ / wal_file_name(timeline, copy_end, segment),
                                 segment - kWalPageBytes)
                           .value_or(""),
                       copy_end, segment))
        throw Failure(fmt::format("the last record in the local WAL is incomplete, and the primary "
                                  "{} does not have the rest of it. The record is at {}",
                                  host_, where),
                      Exit::kNeedsRejoin);
    // A standby asks for the whole segment in which its WAL ends.
    const Lsn start = copy_end - (copy_end % segment);
    if (start < *end &&
        !primary.streams(fmt::format("START_REPLICATION {} TIMELINE {}", lsn_text(start),
                                     timeline_at(history_, copy_end))))
        throw Failure(fmt::format("the local replica is too far behind: {} no longer has the WAL "
                                  "at position {}",
                                  host_, lsn_text(start)),
                      Exit::kNeedsRejoin);
}

std::string Upstream::for_streaming(const std::string& name) const {
    auto parameters = parameters_;
    parameters.merge(proof_for_programs(options_, version_));
    parameters["user"] = stream_role_of(history_.back().token);
    parameters["application_name"] = name;
    parameters["dbname"] = "postgres";  // for the copies of logical slots
    return connection_string(parameters);
}

std::string Upstream::for_tools() const {
    auto parameters = parameters_;
    parameters.merge(proof_for_programs(options_, version_));
    parameters["dbname"] = "postgres";
    // A copy keeps the disk busy, and then answers late.
    parameters["options"] = "-c wal_sender_timeout=120s -c statement_timeout=0";
    return connection_string(parameters);
}

Connection Upstream::connect_for_sql() const {
    auto connection = connect({{"dbname", "postgres"},
                               {"options",
                                "-c statement_timeout=0 -c idle_session_timeout=0 "
                                "-c search_path=pg_catalog" +
                                    no_transaction_timeout(version_)}});
    connection.set_limit(kUnlimited);  // for a checkpoint
    return connection;
}

}  // namespace hb::postgresql
