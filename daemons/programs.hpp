// The programs of the suite: one file holds all but hb-health (programs.cpp), so that the pages of
// their code are in memory once, and it is each of them by the name under which it is started. What
// they have in common ends there: each is a process with its own user, capabilities and system
// calls.
#pragma once

namespace hb {

int master_main(int argc, char** argv);
int comm_main(int argc, char** argv);
int membership_main(int argc, char** argv);
int resource_main(int argc, char** argv);
int ipfail_main(int argc, char** argv);
int fence_main(int argc, char** argv);
int notify_main(int argc, char** argv);
int web_main(int argc, char** argv);
int message_main(int argc, char** argv);
int role_main(int argc, char** argv);
int finish_main(int argc, char** argv);
int bgp_main(int argc, char** argv);
int selftest_main(int argc, char** argv);
int reserve_main(int argc, char** argv);
int connections_main(int argc, char** argv);
int drain_main(int argc, char** argv);
int graceful_main(int argc, char** argv);
int agent_main(int argc, char** argv);  // by the name of each of its agents, too

}  // namespace hb
