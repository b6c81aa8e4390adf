#include <gtest/gtest.h>
#include <sched.h>
#include <signal.h>
#include <sys/mount.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cstdio>

// The first process of a process namespace: what agents leave behind becomes its child.
static int collect_children(pid_t tests) {
    for (int status = 0;;) {
        const pid_t ended = waitpid(-1, &status, 0);
        if (ended == tests) return WIFEXITED(status) ? WEXITSTATUS(status) : 1;
        if (ended < 0) return 1;
    }
}

int main(int argc, char** argv) {
    testing::InitGoogleTest(&argc, argv);
    if (unshare(CLONE_NEWNS | CLONE_NEWNET | CLONE_NEWPID | CLONE_NEWUTS) != 0 ||
        mount(nullptr, "/", nullptr, MS_REC | MS_PRIVATE, nullptr) != 0 ||
        mount("tmpfs", "/run", "tmpfs", 0, nullptr) != 0) {
        std::perror("skipped: no namespaces of our own");
        return 77;
    }
    const pid_t init = fork();
    // The leak check at a normal exit needs a new process, which the ended namespace cannot have.
    if (init != 0) _exit(collect_children(init));
    prctl(PR_SET_PDEATHSIG, SIGKILL);
    if (mount("proc", "/proc", "proc", 0, nullptr) != 0) {
        std::perror("skipped: no namespaces of our own: /proc");
        return 77;
    }
    const pid_t tests = fork();
    return tests == 0 ? RUN_ALL_TESTS() : collect_children(tests);
}
