// The words of `health` and `notify` lines arrive as they were written, and no secret among them is
// shown anywhere (docs/reference/security.md).
#include <fmt/format.h>

#include "tests/lab/cluster_test.hpp"

namespace hb::lab {
namespace {

// Notes each request. While it answers, its client is alive, so it notes the process list as well.
constexpr const char* kNotingServer = R"(import glob, http.server
def command_line(path):
    try:
        return open(path, 'rb').read().replace(b'\0', b' ') + b'\n'
    except OSError:
        return b''
class Noting(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        self.rfile.read(int(self.headers.get('Content-Length', 0)))
        with open('/run/processes', 'ab') as processes:
            processes.writelines(map(command_line, glob.glob('/proc/[0-9]*/cmdline')))
        with open('/run/asked', 'a') as asked:
            asked.write(self.path + '\n')
        self.send_error(404)
    do_POST = do_GET
    def log_message(self, *words):
        pass
open('/run/asked', 'w').close()
server = http.server.HTTPServer(('127.0.0.1', 8000), Noting)
open('/run/listens', 'w').close()
server.serve_forever()
)";
// As a plugin that refuses its arguments, and repeats them.
constexpr const char* kTalkative = R"sh(#!/bin/sh
for word in "$@" "${PASSWORD-}"; do echo "[$word]"; done > /tmp/$1.new && mv /tmp/$1.new /tmp/$1
echo "access denied for $* ${PASSWORD-}"
exit 2
)sh";

class Secrets : public ClusterTest {
  protected:
    void run_with(std::vector<std::string> lines) {
        ClusterConfig config;
        config.more = std::move(lines);
        prepare_cluster(config);
        cluster().write_script("/etc/ha.d/talkative", kTalkative);
        cluster().write_script("/etc/ha.d/collect",
                               "#!/bin/sh\nenv > /tmp/environment\nexec cat >> /tmp/events\n");
        for (const unsigned n : {1U, 2U}) {
            node(n).write_file("/etc/ha.d/secret", "Marker of a file\n", 0600);
            node(n).write_file("/etc/ha.d/url", "http://127.0.0.1:8000/Marker-url\r\n", 0600);
        }
        node(2).write_file("/run/server.py", kNotingServer);
        server_ = node(2).spawn({"/usr/bin/python3", "/run/server.py"}, "server");
        cluster().wait("the server listens", [&] { return node(2).has_file("/run/listens"); });
        start_cluster();
    }
    std::string arguments_of(const std::string& who) {
        cluster().wait(who + " has run", [&] { return node(2).has_file("/tmp/" + who); });
        return node(2).read_file("/tmp/" + who);
    }
    void wait_asked(const std::string& path) {
        cluster().wait("the server is asked for " + path,
                       [&] { return node(2).read_file("/run/asked").contains(path + "\n"); });
    }
    std::string output_of(const std::string& commands) {
        const CommandResult result = node(2).run({"sh", "-c", commands});
        EXPECT_NE(result.out + result.err, "") << commands;
        return result.out + result.err;
    }

    std::shared_ptr<Process> server_;
};

TEST_F(Secrets, planted_everywhere_appear_in_no_output) {
    run_with({
        "status_page 127.0.0.1:9694",
        "logfile /var/log/ha-log",
        "debug 1",
        "health all nagios /etc/ha.d/talkative one -u Marker-user -pMarker-1 --key=Marker-2",
        std::string("health all user=daemon env=PASSWORD=${file:/etc/ha.d/secret} script "
                    "/etc/ha.d/talkative "
                    "two"),
        "health all name=db env=PASSWORD=Marker-3 script /etc/ha.d/talkative three && /bin/true",
        "health all http http://127.0.0.1:8000/Marker-4/healthz?token=Marker-5",
        "notify /etc/ha.d/talkative four Marker-6 ${file:/etc/ha.d/secret}",
        "notify /media/libexec/hb-role @10.77.0.100/24/eth0:any /etc/ha.d/talkative five Marker-7",
        std::string("notify /media/libexec/hb-message webhook "
                    "http://ann:Marker-8@127.0.0.1:8000/Marker-9?a=1&b=2"),
        "notify /media/libexec/hb-message ntfy ${file:/etc/ha.d/url}",
        "notify /media/libexec/hb-message webhook http://127.0.0.1:8000/Marker-10/$HA_CURHOST",
        "notify /etc/ha.d/collect",
    });
    EXPECT_EQ(arguments_of("two"), "[two]\n[Marker of a file]\n");
    EXPECT_EQ(arguments_of("four"), "[four]\n[Marker-6]\n[Marker of a file]\n[]\n");
    EXPECT_EQ(arguments_of("five"), "[five]\n[Marker-7]\n[]\n");
    node(1).power_off();
    for (const char* path : {"/Marker-4/healthz?token=Marker-5", "/Marker-9?a=1&b=2", "/Marker-url",
                             "/Marker-10/node2"})
        wait_asked(path);
    EXPECT_THAT(cluster().wait_log(2, "the webhook message '").text,
                HasSubstr("' was not delivered"));
    EXPECT_THAT(cluster().wait_log(2, "the ntfy message '").text, HasSubstr("' was not delivered"));

    std::map<std::string, std::string> outputs;
    for (const char* command :
         {"curl -s http://127.0.0.1:9694/", "curl -s http://127.0.0.1:9694/metrics", "hactl status",
          "hactl status --json", "hactl status --nagios", "hactl health", "hactl health test",
          "hactl why", "hactl why --json", "cl_status hbparameter -p notify",
          "cl_status hbparameter -p health", "cat /var/log/ha-log", "cat /var/lib/ha-suite/web/*",
          "cat /tmp/events /tmp/environment"})
        outputs[command] = output_of(command);
    // An admin's own program has its arguments where every program has them. So has the hb-message
    // that a shell starts, but only until it runs.
    const std::string others = " | grep -av '^/bin/sh /etc/ha.d/talkative '";
    outputs["processes so far"] = output_of("grep -av /Marker-10/node2 /run/processes" + others);
    outputs["processes now"] = output_of("ps -eww -o args" + others);
    outputs["reload"] = output_of(
        "sed -i s/Marker-/Marker+/g /etc/ha.d/ha.cf; echo Marker again > /etc/ha.d/secret; "
        "hactl reload --dry-run; hactl reload --json; hactl check");
    outputs["log"] = lab().log().text();
    for (const auto& [where, text] : outputs) {
        const std::size_t at = text.find("Marker");
        EXPECT_EQ(at, std::string::npos)
            << where << ": " << text.substr(text.rfind('\n', at) + 1, 300);
    }
    EXPECT_THAT(outputs["log"], HasSubstr("access denied for"));
    EXPECT_THAT(outputs["curl -s http://127.0.0.1:9694/metrics"], HasSubstr("check=\"db\""));
}

TEST_F(Secrets, a_changed_file_takes_effect_with_a_reload) {
    run_with({"health all script /etc/ha.d/talkative one ${file:/etc/ha.d/secret}",
              "health all user=daemon script /etc/ha.d/talkative two ${file:/etc/ha.d/secret}",
              "notify /etc/ha.d/talkative three ${file:/etc/ha.d/secret}"});
    node(2).write_file("/etc/ha.d/secret", "another one\n", 0600);
    EXPECT_THAT(hactl(2, {"reload"}), HasSubstr("the secret in /etc/ha.d/secret"));
    for (const char* who : {"one", "two", "three"})
        cluster().wait("it has the new secret",
                       [&] { return arguments_of(who).contains("[another one]"); });
    node(2).remove_file("/etc/ha.d/secret");
    EXPECT_THAT(hactl(2, {"reload"}, 6), HasSubstr("Cannot open [/etc/ha.d/secret]"));
}

TEST_F(Secrets, health_and_notify_lines_have_one_rule_for_words) {
    const std::string words = R"("two words" 'a "b"' http://[::1]/a[1]?b=1&c=2 a\ b)";
    const std::string arrived = "[two words]\n[a \"b\"]\n[http://[::1]/a[1]?b=1&c=2]\n[a b]\n";
    run_with({"health all script /etc/ha.d/talkative check " + words,
              "notify /etc/ha.d/talkative notify " + words,
              "notify /etc/ha.d/talkative shell " + words + " $HA_CURHOST $(echo a b)",
              "health all name=both script /bin/true && /etc/ha.d/talkative second " + words});
    EXPECT_EQ(arguments_of("check"), "[check]\n" + arrived + "[]\n");
    EXPECT_EQ(arguments_of("notify"), "[notify]\n" + arrived + "[]\n");
    EXPECT_EQ(arguments_of("shell"), "[shell]\n" + arrived + "[node2]\n[a]\n[b]\n[]\n");
    EXPECT_EQ(arguments_of("second"), "[second]\n" + arrived + "[]\n");
    cluster().wait_log(2, "the health check 'both' fails");
}

}  // namespace
}  // namespace hb::lab
