#include "common/config/host/script_facts.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <stdlib.h>
#include <sys/stat.h>

#include <filesystem>

#include "tests/test_directory.hpp"

namespace hb::config {
namespace {

namespace fs = std::filesystem;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;

TEST(ScriptFacts, WhoIgnoresItsArgumentsDoesNotKnowStatus) {
    for (const char* text : {
             "#!/bin/sh\nkillall -9 nfsd; exit 0\n",
             "#!/bin/sh\nrm -f \"${0%/x/*}/on\"\n",
             "#!/bin/sh\n# $1 is ignored\nexit 0\n",
             "#!/bin/sh\ncase \"$1\" in start) run;; *) killall run;; esac\n",
             "#!/bin/sh\nif [ \"$1\" = start ]; then run; else killall run; fi\n",
         })
        EXPECT_FALSE(knows_status(text)) << text;
    for (const char* text : {
             "#!/bin/sh\ncase $1 in start) run;; status) echo OK;; esac\n",
             "#!/bin/sh\nexec /etc/init.d/apache2 \"$@\"\n",
             "#!/bin/sh\n/etc/init.d/apache2 $1\n",
             "#!/bin/sh\n. /lib/lsb/init-functions\ncase $1 in start) run;; esac\n",
             "#!/bin/sh\naction=${1}\n/etc/init.d/apache2 $action\n",
             "\177ELF\n",
             "",
         })
        EXPECT_TRUE(knows_status(text)) << text;
}

TEST(ScriptFacts, FilesThatAreReadInAnyCase) {
    EXPECT_THAT(files_read("#!/bin/sh\n. /etc/a\nsource /etc/b; run\n[ -e /etc/c ] && . /etc/c\n"
                           "if true; then\n    . /etc/d\nfi\n. $HA_DIR/e\n. /etc/$f\n# . /etc/g\n"),
                ElementsAre("/etc/a", "/etc/b"));
}

TEST(ScriptFacts, WhoStartsProgramsBySu) {
    for (const char* text : {
             "su - postgres -c 'pg_ctl start'\n",
             "    su $user -s /bin/sh -c \"$cmd\"\n",
             "pid=$(su rabbitmq -s /bin/sh -c run)\n",
             "cmd=\"su - $user -c run\"\n",
         })
        EXPECT_TRUE(starts_by_su(text)) << text;
    for (const char* text : {
             "runuser -u postgres -- pg_ctl start\n",
             "# su - postgres -c 'pg_ctl start'\n",
             "if ! su -s /bin/sh - $user -c \"test -w $dir\"; then\n",
             "echo 'no need for su here'\n",
             "sudo -u www run\n",
         })
        EXPECT_FALSE(starts_by_su(text)) << text;
}

class ScriptOnHost : public testing::Test {
  protected:
    ScriptOnHost() {
        fs::create_directories(dir_ / "units");
        fs::create_directories(dir_ / "init.d");
        fs::create_directories(dir_ / "resource.d");
    }
    FoundAgent write(const std::string& name, const std::string& text) const {
        dir_.write(name, text, 0700);
        return {.kind = AgentKind::kScript, .path = dir_ / name};
    }
    const TestDirectory dir_;
    AgentDirectories directories_{.resource_d = dir_ / "resource.d",
                                  .init_d = dir_ / "init.d",
                                  .units = {dir_ / "units"},
                                  .systemd_runs = dir_ / "units"};
};

TEST_F(ScriptOnHost, AMaskedUnitKeepsItsInitScriptIdle) {
    const char* text =
        "#!/bin/sh\n[ -e /lib/lsb/init-functions ] && . /lib/lsb/init-functions\nx $1\n";
    const FoundAgent script = write("init.d/web", text);
    EXPECT_EQ(why_idle(script, directories_), "");
    fs::create_symlink("/dev/null", dir_ / "units/web.service");
    EXPECT_THAT(why_idle(script, directories_), HasSubstr("unit web.service is masked, so "));
    EXPECT_THAT(script_warnings(script, directories_), ElementsAre(HasSubstr("is masked")));
    EXPECT_EQ(why_idle(write("resource.d/web", text), directories_), "");
    EXPECT_EQ(why_idle(write("init.d/web", "#!/bin/sh\nx $1\n"), directories_), "")
        << "it does not ask for the unit";
    write("init.d/web", text);
    directories_.systemd_runs = dir_ / "no";
    EXPECT_EQ(why_idle(script, directories_), "");
}

TEST_F(ScriptOnHost, WarningsSayWhatItsUserShouldKnow) {
    EXPECT_THAT(script_warnings(write("resource.d/good", "#!/bin/sh\nx status\n"), directories_),
                IsEmpty());
    EXPECT_THAT(script_warnings(write("resource.d/gw", "#!/bin/sh\n. /no/hto-mapfuncs\nexit 0\n"),
                                directories_),
                ElementsAre(HasSubstr("gw has no 'status'"),
                            HasSubstr("gw needs the file /no/hto-mapfuncs, which is missing")));
}

}  // namespace
}  // namespace hb::config
