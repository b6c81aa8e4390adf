// One changed file among a thousand: how soon it is on the peer, beside rsync over ssh.
#include <unistd.h>

#include <string>

#include "common/runtime/system_clock.hpp"
#include "tests/ha-lab/bench_table.hpp"

namespace hb::lab {
namespace {

void in_shell(Node& node, const std::string& commands) {
    const CommandResult result = node.run({"sh", "-ec", commands});
    if (result.exit_code != 0) throw LabError(commands + ": " + result.out + result.err);
}

// The keys exist only on the lab's nodes.
void start_sshd(Cluster& cluster) {
    in_shell(cluster.node(1), "ssh-keygen -q -t ed25519 -N '' -f /etc/key");
    cluster.node(2).write_file("/etc/authorized", cluster.node(1).read_file("/etc/key.pub"));
    in_shell(cluster.node(2),
             "ssh-keygen -q -t ed25519 -N '' -f /etc/host; mkdir -p /run/sshd; /usr/sbin/sshd -f "
             "/dev/null -h /etc/host -o AuthorizedKeysFile=/etc/authorized");
}

// From the start of the command until the peer has the new text.
double time_to_peer(Cluster& cluster, const std::string& directory, const Argv& command) {
    const std::string path = directory + "/xaaa";
    const std::string text = cluster.node(1).read_file(path) + "more\n";
    cluster.node(1).write_file(path, text);
    const MonoTime began = runtime::now();
    const auto process = cluster.node(1).spawn(command, command.front());
    while (cluster.node(2).read_file(path) != text) {
        if (runtime::now() > began + Cluster::kGenerous) throw LabError("the file has not arrived");
        ::usleep(1000);
    }
    const std::chrono::duration<double, std::milli> took = runtime::now() - began;
    if (!cluster.node(1).wait_exit(*process, Cluster::kGenerous) || process->exit_code() != 0)
        throw LabError(command.front() + " has failed");
    return took.count();
}

}  // namespace

void measure_files(BenchTable& table) {
    Comparison row{.name = "files: one changed among 1,000",
                   .unit = "ms until the peer has it",
                   .other = "rsync over ssh",
                   .promised_ratio = 2};
    if (!table.wanted(row.name)) return;
    row.ours.runs.name = row.name;
    Lab lab(table.lab());
    Cluster cluster(lab, {.more = {"files web /etc/ours"},
                          .groups = {{.resources = "web = 10.77.0.100/24/eth0"}}});
    for (const unsigned n : {1U, 2U})
        in_shell(
            cluster.node(n),
            "mkdir /etc/ours; cd /etc/ours; seq 400000 | split -a 3 -l 400; touch -d yesterday "
            "*; cp -a /etc/ours /etc/theirs");
    cluster.run();
    const Argv apply = {"/media/bin/hactl", "apply", "--files", "web"};
    const Argv rsync = {
        "rsync",
        "-a",
        "--delete",
        "-e",
        "ssh -i /etc/key -o StrictHostKeyChecking=no -o UserKnownHostsFile=/run/known",
        "/etc/theirs/",
        cluster.node(2).address(Cable::kHeartbeat) + ":/etc/theirs/"};
    cluster.ask(1, {"apply", "--files", "web"});
    if (::access("/usr/sbin/sshd", X_OK) == 0 && ::access("/usr/bin/rsync", X_OK) == 0) {
        start_sshd(cluster);
        row.theirs = Comparison::Side{};
    }
    table.repeat({&row.ours.runs}, [&] {
        row.ours.runs.values.push_back(time_to_peer(cluster, "/etc/ours", apply));
        if (row.theirs)
            row.theirs->runs.values.push_back(time_to_peer(cluster, "/etc/theirs", rsync));
    });
    table.keep(std::move(row));
}

}  // namespace hb::lab
