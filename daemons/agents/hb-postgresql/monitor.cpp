#include "daemons/agents/hb-postgresql/monitor.hpp"

#include <sys/socket.h>
#include <sys/stat.h>

#include <array>
#include <set>

#include "daemons/agents/hb-postgresql/configuration.hpp"
#include "daemons/agents/hb-postgresql/room.hpp"

namespace hb::postgresql {
namespace {

constexpr int kChannel = 3;  // runtime::kParentFd
constexpr std::size_t kMostAnswerBytes = 16384;
// Its session must not outlast the looks by which it gives way.
constexpr Milliseconds kWithoutQuestions = 3s;
// Some findings depend on the time, or on things that are not watched.
constexpr Milliseconds kOldestAnswer = 15s;
// The times of files are coarse, so a second change may not show if it follows the first at once.
constexpr Milliseconds kSettlingTime = 100ms;
constexpr Milliseconds kChoresAreOverdue = 5s;

std::set<Path> watched_files(const Instance& instance) {
    std::set<Path> watched{instance.own,
                           instance.data,
                           instance.data / "postmaster.pid",
                           instance.data / "global/pg_control",
                           instance.config / "conf.d",
                           instance.program("postgres")};
    const auto settings = effective_settings(instance);
    for (const auto& files : {configuration_files(instance), access_files(instance, settings),
                              tls_files(instance, settings)})
        watched.insert(files.begin(), files.end());
    return watched;
}

class Monitor {
  public:
    const std::string& answer(const std::function<Entered()>& enter) {
        const auto now = runtime::now();
        const auto signs = signs_of_change();
        if (signs.empty() || std::exchange(signs_, signs) != signs) changed_at_ = now;
        if (last_.is_calm && made_at_ >= changed_at_ + kSettlingTime &&
            now < made_at_ + kOldestAnswer)
            return last_.text;
        // `tend` may be failing because the server takes no new session, which only a try shows.
        if (!last_.has_chores) without_chores_at_ = now;
        if (now >= without_chores_at_ + kChoresAreOverdue) session_.close();
        const auto [instance, problem] = enter();
        last_ = status_of(instance, problem, session_);
        made_at_ = now;
        data_ = instance.data;
        if (last_.is_calm && changed_at_ != now) watched_ = watched_files(instance);
        return last_.text;
    }

  private:
    [[nodiscard]] std::string signs_of_change() {
        auto signs = session_.pulse();
        if (signs.empty()) return signs;
        for (const auto& place : {data_, data_ / "pg_wal"})
            signs += fmt::format(" {}", std::to_underlying(room_on(place)));
        for (const auto& file : watched_)
            if (struct stat found{}; ::stat(file.c_str(), &found) == 0)
                signs += fmt::format(" {}/{}.{}", found.st_ino, found.st_ctim.tv_sec,
                                     found.st_ctim.tv_nsec);
        return signs;
    }

    StatusSession session_;
    Status last_;
    Path data_;
    std::set<Path> watched_;
    std::string signs_;
    MonoTime changed_at_{};
    MonoTime made_at_{};
    MonoTime without_chores_at_{};
};

}  // namespace

void monitor(const std::function<Entered()>& enter) {
    Monitor one;
    std::array<char, 16> question{};
    while (Deadline(kWithoutQuestions).await(kChannel, POLLIN) &&
           ::recv(kChannel, question.data(), question.size(), 0) > 0) {
        const auto& text = one.answer(enter);
        if (::send(kChannel, text.data(), std::min(text.size(), kMostAnswerBytes), MSG_NOSIGNAL) <
            0)
            return;
        // An instance that cannot be entered has no user, and root does not stay.
        if (::geteuid() == 0) return;
    }
}

}  // namespace hb::postgresql
