#include "daemons/agents/hb-postgresql/primary.hpp"

#include <csignal>

#include "common/base/text.hpp"
#include "daemons/agents/hb-postgresql/archive.hpp"
#include "daemons/agents/hb-postgresql/config_check.hpp"
#include "daemons/agents/hb-postgresql/configuration.hpp"
#include "daemons/agents/hb-postgresql/credentials.hpp"
#include "daemons/agents/hb-postgresql/own_writes.hpp"
#include "daemons/agents/hb-postgresql/progress.hpp"
#include "daemons/agents/hb-postgresql/readers.hpp"
#include "daemons/agents/hb-postgresql/roles.hpp"
#include "daemons/agents/hb-postgresql/shortfall.hpp"
#include "daemons/agents/hb-postgresql/slots.hpp"
#include "daemons/agents/hb-postgresql/stand_in.hpp"
#include "daemons/agents/hb-postgresql/upkeep.hpp"

namespace hb::postgresql {
namespace {

// Only a commit that has written WAL waits for the replica.
constexpr const char* kProbeWrite =
    "SET synchronous_commit = on; SELECT pg_logical_emit_message(true, 'ha-suite', '')";
constexpr const char* kProbeName = "ha-suite probe";

// Clients that wait for a replica can take all connections, and free them after a reload.
Connection connect_patiently(const Server& server, const std::string& name = "ha-suite") {
    const Deadline deadline(5s);
    for (;; std::this_thread::sleep_for(50ms)) {
        try {
            return server.connect(kUnlimited, name);
        } catch (const Failure&) {
            if (deadline.has_passed() || !server.find()) throw;
        }
    }
}

// The backend of a probe that the suite has ended would wait, and keep its connection, for ever.
void end_other_probes(Connection& session) {
    session.ask(
        fmt::format("SELECT pg_terminate_backend(pid) FROM pg_stat_get_activity(NULL) "
                    "WHERE application_name = '{}' AND pid <> pg_backend_pid()",
                    kProbeName));
}

// Each sender of WAL decides for itself whether its replica counts, when it has read the reload.
void await_standby_name(Connection& session, const Instance& instance, const std::string& name) {
    const auto has_name = [&] {
        // Another program may have replaced the file just before the reload.
        if (lacks_include(instance) && refresh_configuration(instance))
            Server(instance).signal(SIGHUP);
        return session.value("SHOW synchronous_standby_names") == standby_names(name);
    };
    if (!wait_until(1s, has_name))
        if (const auto why = check_configuration(instance).mistake; !why.empty() && !has_name())
            fail("PostgreSQL ignores every reload, because {}", why);
    if (!wait_until(30s, has_name))
        fail("PostgreSQL has not loaded the settings in {}; look for configuration errors in {}",
             instance.settings_file().string(), instance.log.string());
    if (name.empty()) return;
    const auto others = fmt::format(
        " FROM pg_stat_replication WHERE sync_priority > 0 AND application_name <> '{}'", name);
    const auto none_counts = [&] { return session.ask("SELECT pid" + others).empty(); };
    while (!wait_until(1s, none_counts))
        session.ask("SELECT pg_terminate_backend(pid)" + others);
}

bool waits_for_replica(const Connection& writer, Connection& session) {
    return !session
                .ask(
                    fmt::format("SELECT FROM pg_stat_get_activity({}) WHERE wait_event = 'SyncRep'",
                                writer.backend()))
                .empty();
}

// Commits begin to wait only when the checkpointer has read the reload, and no view shows that.
void see_commit_wait(const Server& server, Connection& session) {
    end_other_probes(session);
    auto writer = connect_patiently(server, kProbeName);
    wait_until(kUnlimited, [&] {
        writer.send(kProbeWrite);
        // A quick replica leaves less than a millisecond to see the wait.
        while (!writer.has_answer())
            if (waits_for_replica(writer, session)) return true;
        writer.answer();
        return false;
    });
    if (!wait_until(30ms, [&] { return writer.has_answer(); })) end_other_probes(session);
}

// The test write passes together with the commits that were waiting.
void see_commit_pass(const Instance& instance, Connection& session, const Part& alone) {
    std::optional<Connection> other;
    const auto is_held_up = [&] {
        try {
            if (!other) other.emplace(Server(instance).connect(5s));
            return waits_for_replica(session, *other);
        } catch (const Failure&) {
            other.reset();  // clients that wait may have all connections
            return false;
        }
    };
    for (bool has_stood_in = true; std::exchange(has_stood_in, false);) {
        session.send(kProbeWrite);
        while (!wait_until(200ms, [&] { return session.has_answer(); }))
            if (is_held_up()) {
                stand_in_for_replica(instance, *other, alone);
                has_stood_in = true;
            }
        session.answer();
        if (!session.warning().empty()) fail("the test write was cancelled");
    }
}

Part primary_part(const std::string& token, const std::string& name) {
    return {.waits_for = name == "none" ? "" : name, .stream_role = stream_role_of(token)};
}

// Marks the timeline that was begun since the marker was written, if there is one.
void mark_new_timeline(const Instance& instance) {
    const auto marker = instance.current(instance.promotion_marker());
    const auto history = instance.history();
    const auto& newest = history.back();
    const auto before = whole_number<std::uint32_t>(value_of(marker, "timeline"));
    if (!before || newest.number <= *before) return;
    if (!newest.token.empty()) return show_history(instance, newest.number);
    const auto file = instance.data / "pg_wal" / history_file_name(newest.number);
    const auto outside = outside_from(instance, history.at(history.size() - 2));
    write_text(file, read_text(file).value_or("") + (outside ? outside_mark(*outside) : "") +
                         promotion_mark(instance.options.node, value_of(marker, "token")));
    remove_file(instance.outside_marker());
    show_history(instance, newest.number);
}

// With archive_mode = always, the archiver would take the history file before it has its mark. If
// the promotion fails, the next action ends the whole server.
std::vector<int> hold_archiver(const Server& server, const Instance& instance) {
    std::vector<int> held;
    if (value_of(effective_settings(instance), "archive_mode") == "always")
        wait_until(1s, [&] {
            held = server.children(Child::kArchiver);
            return !held.empty() || !server.find();
        });
    for (const int pid : held)
        ::kill(pid, SIGSTOP);
    return held;
}

void write_promotion_marker(const Instance& instance, const std::string& token) {
    write_text(instance.promotion_marker(),
               settings_text({{"token", token},
                              {"base", identity_of(instance.data / "base")},
                              {"own", identity_of(instance.own)},
                              {"timeline", std::to_string(instance.history().back().number)}}));
}

// This needs no connection, which a standby may be unable to give. The request is repeated because
// each one also wakes the startup process from its pause between two searches for WAL.
bool end_recovery(const Server& server, const Instance& instance) {
    const auto request = instance.data / "promote";
    BlockingReaders readers(server);
    Progress(instance).await([&] {
        const auto running = server.find();
        if (!running || (running->phase == Phase::kOpen && server.is_primary())) return true;
        write_text(request, "", Lasting::kUntilReboot);
        server.signal(SIGUSR1);
        readers.end();
        return false;
    });
    ::unlink(request.c_str());
    return server.find().has_value();
}

// A takeover keeps the limits of the old primary, which its clients may need. A primary that is
// restarted in place takes those of its own configuration.
bool lowers_limits(const Server& server, const Instance& instance) {
    const auto note = server.note();
    return note && !note->limits.empty() && instance.history().back().node == instance.options.node;
}

void begin_timeline(const Server& server, const Instance& instance, const std::string& token) {
    settle_killed_promotion(instance);
    // A standby that is told only now to hold commits back might let the first ones pass.
    const bool is_ready = server.is_own_replica() && !server.needs_higher_limits() &&
                          !lowers_limits(server, instance) &&
                          value_of(effective_settings(instance), "synchronous_standby_names") ==
                              standby_names(kNobody);
    const bool changed = configure(instance, {});
    if (!is_ready) server.stop(Stop::kClean);
    if (is_ready && changed) server.signal(SIGHUP);
    // No standby starts from WAL that was written with wal_level = minimal.
    if (instance.control().value().minimal_wal) server.recover_alone();
    write_promotion_marker(instance, token);
    hide_history(instance, instance.history().back().number + 1);
    if (is_ready) require_replay_reaches(instance);
    auto held = is_ready ? hold_archiver(server, instance) : std::vector<int>();
    if (!is_ready || !end_recovery(server, instance)) {
        server.restart(Purpose::kPromotion);
        require_replay_reaches(instance);
        held = hold_archiver(server, instance);
        if (!end_recovery(server, instance)) server.require_running();
    }
    write_text(instance.data / "standby.signal", "");
    mark_new_timeline(instance);
    for (const int pid : held)
        ::kill(pid, SIGCONT);
    if (instance.history().back().token != token)
        fail("a program other than ha-suite has already promoted the server in {}",
             instance.data.string());
    require_timeline_reaches(instance);
    forget_shortfall(instance);
}

}  // namespace

void commit_probe(Connection& session) {
    session.ask(kProbeWrite);
    // A commit whose wait was cancelled succeeds with a warning.
    if (!session.warning().empty())
        fail("the replica sent no confirmation. PostgreSQL reported '{}'", session.warning());
}

void settle_killed_promotion(const Instance& instance) {
    if (!is_present(instance.promotion_marker())) return;
    Server(instance).stop(Stop::kNow);
    if (instance.data_state() == Data::kGood) {
        make_standby(instance);
        mark_new_timeline(instance);
    }
    remove_file(instance.promotion_marker());
}

void promote(const Instance& instance, const std::string& token, const std::string& name,
             const std::string& password) {
    if (instance.data_state() != Data::kGood)
        fail("the database in {} is missing or incomplete", instance.data.string());
    const Server server(instance);
    if (const auto note = server.note();
        note && note->token == token && server.require_running().phase == Phase::kOpen) {
        wait_for_replica(instance, name, password);
        return;
    }
    // Until the timeline has its mark, no commit is acknowledged and no peer can log in.
    begin_timeline(server, instance, token);
    const auto part = primary_part(token, name);
    auto session = connect_patiently(server);
    set_up_roles(session, instance, part.stream_role, password);
    configure(instance, part);
    server.signal(SIGHUP);
    await_standby_name(session, instance, part.waits_for);
    remove_file(instance.promotion_marker());
    auto note = server.note().value();
    note.token = token;
    note.commits_wait = !part.waits_for.empty();
    server.keep(note);
}

void wait_for_replica(const Instance& instance, const std::string& name,
                      const std::string& password) {
    const Server server(instance);
    auto note = server.note();
    if (!note || note->token.empty())
        fail(
            "ha-suite manages only a primary that it has promoted, and it did not promote "
            "the server in {}",
            instance.data.string());
    const auto part = primary_part(note->token, name);
    const auto before = value_of(effective_settings(instance), "synchronous_standby_names");
    if (part.waits_for.empty() || before.empty()) {
        note->commits_wait = false;
        server.keep(*note);
    }
    configure(instance, part);
    server.signal(SIGHUP);  // also if nothing has changed: the last call may have been killed here
    auto session = connect_patiently(server);
    set_up_roles(session, instance, part.stream_role, password);
    await_standby_name(session, instance, part.waits_for);
    end_sessions_of_strangers(session, instance);
    if (part.waits_for.empty()) {
        see_commit_pass(instance, session, part);
        return;
    }
    see_commit_wait(server, session);
    note->commits_wait = true;
    server.keep(*note);
}

void probe(const Instance& instance) {
    const Server server(instance);
    if (!server.is_primary())
        fail("the PostgreSQL server in {} is not a primary", instance.data.string());
    auto session = connect_patiently(server, kProbeName);
    end_other_probes(session);
    commit_probe(session);
}

void restart_primary(const Instance& instance) {
    const Server server(instance);
    // After a crash the server has all the WAL that it has ever sent, so its timeline can go on.
    const auto crashed = server.note_of_crash();
    auto note = crashed ? crashed : server.note();
    if (!note || note->token.empty() || note->token != instance.history().back().token)
        fail("ha-suite has not promoted the server in {}", instance.data.string());
    if (const auto why = why_no_restart(instance, check_configuration(instance).mistake);
        !why.empty())
        fail("{}", why);
    try {
        // `prepare` may have been long ago, or may have failed.
        if (!crashed) server.connect(5s).ask("CHECKPOINT");
    } catch (const Failure& trouble) {
        fmt::print("{}\n", trouble.what());
    }
    // The marker explains the missing standby.signal, if this action is killed.
    write_promotion_marker(instance, note->token);
    server.stop(Stop::kClean);
    if (!crashed && instance.control().value().state != ClusterState::kShutDown)
        fail("PostgreSQL has not shut down cleanly: {}", server.complaint());
    refresh_configuration(instance);
    remove_file(instance.data / "standby.signal");
    note->limits.clear();
    note->log_start = server.start_configured({});
    Progress(instance).await([&] { return server.require_running().phase == Phase::kOpen; });
    write_text(instance.data / "standby.signal", "");
    remove_file(instance.promotion_marker());
    server.keep(*note);
}

void demote(const Instance& instance, Stop how) {
    if (!Server(instance).is_own_replica()) stop_instance(instance, how);
}

void stop_instance(const Instance& instance, Stop how) {
    const bool was_own_primary = Server(instance).is_own_primary();
    // The server ends first, so that a full or failing disk cannot keep it running.
    Server(instance).stop(how);
    if (instance.data_state() != Data::kGood || !Server(instance).why_held().empty()) return;
    if (was_own_primary) write_text(instance.data / "standby.signal", "");
    make_standby(instance);
    try {
        Server(instance).forget_crash();
        settle_killed_promotion(instance);
        set_unarchived_aside(instance);
        remove_own_slots(instance);
        configure(instance, {});
        if (was_own_primary) note_end_of_primary(instance);
    } catch (const Failure& trouble) {
        // standby.signal keeps the promise, and a failed stop would get the node fenced.
        fmt::print("the server is stopped, but its settings could not be updated: {}\n",
                   trouble.what());
    }
}

}  // namespace hb::postgresql
