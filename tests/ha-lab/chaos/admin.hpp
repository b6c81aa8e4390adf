// The admin of a history. It gives the commands of the steps without waiting for them, and notes
// how they end. After a round it does only what the manual leaves to an admin: it gives a command
// again that did not get through, and applies the remedies of the steps so far. It decides
// between copies of the data only after a rollback, an accepted loss, or a restore that broke off.
// It cleans up, forces and rebuilds only where the remedy of a problem names that command.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "tests/ha-lab/chaos/observer.hpp"

namespace hb::chaos {

class Admin {
  public:
    Admin(Stage& stage, Observer& observer, const Clock& clock)
        : stage_(stage), observer_(observer), clock_(clock) {}

    void begin_round() {
        data_step_.reset();
        first_of_round_ = commands_.size();
    }
    void begin(const Step& step);
    void end(const Step& step);
    // To be called often, so that the end of a command is seen soon.
    void watch();
    void tidy_up(const Scene& scene);

    // The words of the commands that still run, or have to be given again.
    [[nodiscard]] std::vector<std::string> unfinished() const;
    [[nodiscard]] const std::vector<Command>& commands() const { return commands_; }

  private:
    void give(const Step& step, unsigned node, const std::string& words, bool is_undo);
    void expect_data_trouble(const Step& step);
    void see_to_replacement();
    void interrupt(const Step& step);
    void free_guest(const Scene& scene);
    void decide_on_data(const Scene& scene);
    void renew_forgotten_applies(const Scene& scene);
    void fetch_edit_put_aside(const Scene& scene);
    // Returns false if no status advises that.
    bool force_fullest_copy(const Scene& scene);

    Stage& stage_;
    Observer& observer_;
    const Clock& clock_;
    std::vector<Command> commands_;
    std::map<std::size_t, std::shared_ptr<lab::Process>> running_;  // by the place in commands_
    struct Debt {
        Step step;
        Time since{};  // only a command that was given from then on settles it
    };
    std::map<std::string, Debt> debts_;     // by the words of the command
    std::map<std::string, Step> remedied_;  // by the name of the kind
    std::optional<Step> data_step_;         // of this round; it may leave the copies to an admin
    std::optional<Step> stop_;              // the last stop of a group
    std::optional<Step> edit_;              // the last edit of haresources
    std::optional<Step> replacement_;       // until the new host has its files
    Time replacement_tried_{};
    unsigned data_complaints_ = 0;  // tidyings in a row at which the data waited for an admin
    bool has_forced_ = false;       // as the last decision
    bool has_stopped_guest_ = false;
    Time next_tidying_{};
    std::size_t repetitions_ = 0;
    std::size_t first_of_round_ = 0;  // a place in commands_
};

}  // namespace hb::chaos
