// Walks the table of hactl's commands: a refusal changes no file, and a dry run refuses alike.
#include <algorithm>
#include <map>

#include "tests/ha-lab/lab/witness_host.hpp"
#include "tests/lab/node_change.hpp"
#include "tools/hactl/command_table.hpp"

namespace hb::lab {
namespace {

class Refusals : public NodeChange {
  protected:
    std::string files() {
        const Argv list{"sh", "-c",
                        "cd /var/lib/ha-suite; grep -rsa '' /etc/ha.d orders change unfinished | "
                        "sort; ls -A /etc/ha.d; ls /run/edited /run/ha-suite/proposal-* 2>&1"};
        return node(1).run(list).out + node(2).run(list).out;
    }
    void expect_no_effect(const std::string& words, int exit_code) {
        const std::string before = files();
        const CommandResult result = node(1).run(
            {"sh", "-c", "VISUAL='touch /run/edited' /media/bin/hactl " + words}, kChangeEnds);
        EXPECT_EQ(result.exit_code, exit_code) << words << ": " << result.out << result.err;
        EXPECT_EQ(files(), before) << words;
    }
};

struct RefusedCall {
    const char* arguments;
    int exit_code = 3;
};

TEST_F(Refusals, change_nothing_and_show_in_the_dry_run) {
    run_members(2);
    WitnessHost witness(lab());
    witness.add_from(hactl(1, {"witness", "add", WitnessHost::address()}));
    hactl(1, {"apply"});
    hactl(1, {"stop", "web"});
    // node2 refuses every proposal that would overwrite its own edits.
    append(2, kChangedHaCf, "# not finished\n");
    append(2, "/etc/ha.d/authkeys", "5 sha1 a-key-that-only-node2-has-4f9c27d1e8b3065a7d2c\n");
    node(1).write_file("/run/keepalived.conf",
                       "vrrp_instance VI {\ninterface eth0\nvirtual_router_id 1\nvirtual_ipaddress "
                       "{\n10.77.0.9/24\n}\n}\n");
    const std::map<std::string, RefusedCall> calls = {
        {"init", {"--address 10.77.0.9/24", 6}},
        {"join", {"10.77.0.2 secret"}},
        {"import", {"/run/keepalived.conf --peer node2"}},
        {"node add", {"node3"}},
        {"node replace", {"node2"}},
        {"node remove", {"node2"}},
        {"node reset", {""}},
        {"lost", {"node2"}},
        {"upgrade", {"--run-dir /run/none", 1}},
        {"move", {"web node2"}},
        {"standby", {"node2"}},
        {"active", {"--node node9"}},
        {"takeover", {"node2"}},
        {"failback", {"mail"}},
        {"restart", {"web"}},
        {"stop", {"mail"}},
        {"start", {"mail"}},
        {"cleanup", {"mail"}},
        {"maintenance on", {"mail"}},
        {"maintenance off", {"mail"}},
        {"quorum ignore", {"--run-dir /run/none", 1}},
        {"fence", {"node2"}},
        {"fence confirm", {"node2"}},
        {"apply", {"", 6}},
        {"edit", {"ha.cf", 6}},
        {"key rotate", {""}},
        {"keygen", {"--output /etc/ha.d/authkeys"}},
        {"witness add", {"10.77.0.9 --apply", 6}},
        {"witness remove", {"--apply", 6}},
        {"reload", {"", 6}},
        {"data rebuild", {"web"}},
        {"data force", {"web"}},
        {"data restart", {"web"}},
        {"data restore", {"web true"}},
        {"data remove", {"web"}},
        {"loglevel", {"1 --run-dir /run/none", 1}},
        {"rehearse", {""}},
    };
    for (const hactl::Command& command : hactl::command_table()) {
        const auto has = [&](std::string_view option) {
            return std::ranges::count(command.options, option, &hactl::Option::name) > 0;
        };
        if (!has("--dry-run")) continue;
        ASSERT_TRUE(calls.contains(command.name)) << command.name << " needs a refused call";
        const RefusedCall& call = calls.at(command.name);
        if (command.name == "reload") append(1, kChangedHaCf, "nonsense\n");
        for (const char* option : {"--dry-run", has("--yes") ? "--yes" : ""})
            expect_no_effect(fmt::format("{} {} {}", command.name, call.arguments, option),
                             call.exit_code);
        if (command.name == "reload") edit(1, kChangedHaCf, "nonsense\n", "");
    }
}

TEST_F(Refusals, leave_no_key_of_a_first_witness_behind) {
    run_members(2);
    const std::string add = fmt::format("witness add {} --apply", WitnessHost::address());
    expect_no_effect(add + " --dry-run", 0);
    append(2, kChangedHaCf, "# not finished\n");
    expect_no_effect(add + " --dry-run", 6);
    expect_no_effect(add, 6);
    hactl(1, {"apply", "--force"});
    WitnessHost witness(lab());
    ask_in_background(add);
    cluster().wait("hactl waits", [&] { return said_by(1, "/run/asked").contains("Waiting"); });
    witness.add_from(said_by(1, "/run/asked"));
    EXPECT_THAT(answer(), HasSubstr("exit 0"));
    EXPECT_EQ(said_by(1, "/etc/ha.d/witness.key"), said_by(2, "/etc/ha.d/witness.key"));
}

TEST_F(Refusals, do_not_come_from_the_key_that_a_killed_witness_add_has_left) {
    run_members(2);
    node(1).run({"sh", "-c", "umask 077; printf '%064d\\n' 7 >/etc/ha.d/witness.key"});
    WitnessHost witness(lab());
    ask_in_background(fmt::format("witness add {} --apply", WitnessHost::address()));
    cluster().wait("hactl waits", [&] { return said_by(1, "/run/asked").contains("Waiting"); });
    witness.add_from(said_by(1, "/run/asked"));
    EXPECT_THAT(answer(), HasSubstr("exit 0"));
}

TEST_F(Refusals, or_a_kill_after_a_key_was_printed_do_not_change_that_key) {
    run_members(2);
    const auto key_in = [](const std::string& said) {
        const std::size_t line = said.find("hb-witness add ");
        return said.substr(line, said.find_first_of("\r\n", line) - line);
    };
    const std::string add = fmt::format("witness add {}", WitnessHost::address());
    const std::string before = files();
    const std::string on_terminal = fmt::format(R"(import os, pty, signal
pid, terminal = pty.fork()
if pid == 0:
    os.execv('/media/bin/hactl', 'hactl {}'.split())
said = b''
while b'Type yes' not in said:
    said += os.read(terminal, 4096)
os.kill(pid, signal.SIGKILL)
print(said.decode())
)",
                                                add);
    const std::string first = key_in(node(1).run({"python3", "-c", on_terminal}).out);
    EXPECT_EQ(files(), before);
    EXPECT_EQ(key_in(hactl(1, {"witness", "add", WitnessHost::address()})), first);
    EXPECT_NE(key_in(hactl(1, {"witness", "add", "--new-key", WitnessHost::address()})), first);
    EXPECT_FALSE(node(1).has_file("/run/ha-suite/printed-witness.key"));
}

TEST_F(Refusals, of_the_files_of_a_group_come_first_and_a_later_failure_is_half_done) {
    run_members(2);
    for (const unsigned n : {1U, 2U})
        node(n).run({"sh", "-c", "mkdir /etc/web; echo one >/etc/web/site"});
    append(1, kChangedHaCf,
           "files web /etc/web test='! grep broken /etc/web/site' reload='! grep late "
           "/etc/web/site'\n");
    hactl(1, {"apply"});
    wait_well(1);
    append(1, kChangedHaCf, "warntime 600ms\n");
    node(1).write_file("/etc/web/site", "broken\n");
    expect_no_effect("apply", 3);
    node(1).write_file("/etc/web/site", "late\n");
    EXPECT_THAT(hactl(1, {"apply"}, 4), HasSubstr("half done"));
    EXPECT_EQ(said_by(2, kChangedHaCf), said_by(1, kChangedHaCf));
}

TEST_F(Refusals, of_a_removal_come_before_the_moves_and_a_later_one_is_half_done) {
    run_members(3);
    const Argv remove{"node", "remove", "node1", "--yes"};
    append(2, kChangedHaCf, "# not finished\n");
    hactl(3, remove, 3);
    service_was_left_alone();
    hactl(3, {"apply", "--force"});
    // The move itself spoils a file, which no trial can foresee.
    node(3).run({"sed", "-i", "s|  start)|& echo nonsense >>/etc/ha.d/authkeys;|",
                 "/etc/ha.d/resource.d/counted"});
    EXPECT_THAT(hactl(3, remove, 4), HasSubstr("half done"));
    wait_problem(3, "command-unfinished");
    node(3).run({"sed", "-i", "s|echo nonsense[^;]*;||; /^nonsense/d",
                 "/etc/ha.d/resource.d/counted", "/etc/ha.d/authkeys"});
    hactl(3, remove);
    wait_well(3);
}

TEST_F(Refusals, of_a_new_key_come_before_the_removal) {
    run_members(3);
    std::string keys = node(1).read_file("/etc/ha.d/authkeys");
    for (int number = 0; number < 16; ++number)
        if (number != 1)
            keys +=
                fmt::format("{0} sha1 another-key-{0}-4f9c27d1e8b3065a7d2c90b1e6f38a5d\n", number);
    const std::string before = node(1).read_file("/etc/ha.d/authkeys");
    node(1).write_file("/etc/ha.d/authkeys", keys, 0600);
    hactl(1, {"apply"});
    for (const char* option : {"--dry-run", "--yes"})
        expect_no_effect(fmt::format("node remove node3 --rotate-key {}", option), 3);
    node(1).write_file("/etc/ha.d/authkeys", before, 0600);
    hactl(1, {"apply"});
    // A node that is away would keep a rotation from beginning, but not if it is the one that goes.
    node(3).power_off();
    wait_problem(1, "node-dead");
    hactl(1, {"node", "remove", "node3", "--rotate-key", "--yes"});
    EXPECT_NE(said_by(2, "/etc/ha.d/authkeys"), before);
}

TEST_F(Refusals, leave_a_killed_rotation_to_the_status) {
    run_members(2);
    hactl(1, {"key", "rotate"});
    unsaid({"was interrupted"});
    // The stopped terminal holds hactl when it reports its first step.
    node(1).run({"python3", "-c", R"(import os, subprocess, termios, time
keys = open('/etc/ha.d/authkeys').read()
_, terminal = os.openpty()
termios.tcflow(terminal, termios.TCOOFF)
hactl = subprocess.Popen(['/media/bin/hactl', 'key', 'rotate'], stdout=terminal)
while open('/etc/ha.d/authkeys').read() == keys:
    time.sleep(0.01)
hactl.kill()
)"});
    // Each trial looks like a step, so the time since the last one cannot give the answer.
    cluster().wait("the status names it", [&] {
        cluster().hactl(1, {"apply", "--dry-run"});
        return has_problem(1, "rotation-interrupted");
    });
    cluster().wait("the request of the killed hactl has ended", [&] {
        return cluster().hactl(1, {"key", "rotate", "--dry-run"}).exit_code == 0;
    });
    hactl(1, {"key", "rotate"});
    wait_well(2);
}

TEST_F(Refusals, do_not_keep_a_killed_replacement_from_being_finished) {
    run_members(3, "ucast eth1 10.77.1.1\nucast eth1 10.77.1.2\nucast eth1 10.77.1.3\n");
    node(3).power_off();
    cluster().wait("node3 is dead", [&] { return cluster().node_status(1, 3) == "dead"; });
    node(3).boot();
    hactl(3, {"node", "reset", "--yes"});
    node(3).run({"sh", "-c", "ip -4 addr flush dev eth1; ip addr add 10.77.1.33/24 dev eth1"});
    hactl(3, invite_with("node replace node3 --yes & echo $! >/run/asker; wait"));
    node(1).run({"sh", "-c", "kill -9 $(cat /run/asker)"});
    wait_problem(1, "command-unfinished");
    cluster().start(3);
    cluster().wait_all_active();
    hactl(1, {"node", "replace", "node3"});
    EXPECT_THAT(said_by(2, kChangedHaCf), Not(HasSubstr("\nucast eth1 10.77.1.3 ")));
    wait_well(1);
}

}  // namespace
}  // namespace hb::lab
