// Looks at the cluster of a history from outside, and changes nothing in it. It reads the kernels,
// the services' diaries and the nodes' files, and asks the hactl that is being tested.
#pragma once

#include <vector>

#include "tests/ha-lab/chaos/stage.hpp"

namespace hb::chaos {

class Observer {
  public:
    Observer(Stage& stage, const Clock& clock) : stage_(stage), clock_(clock) {}

    [[nodiscard]] Look look(unsigned node);
    // hb-master and the daemons that it always runs.
    [[nodiscard]] std::vector<Sighting> processes(unsigned node);
    // Since the history began.
    [[nodiscard]] std::vector<Run> runs();
    [[nodiscard]] bool keys_agree();
    [[nodiscard]] bool runs_installed_programs();
    [[nodiscard]] bool files_agree(unsigned one, unsigned other);
    [[nodiscard]] Scene scene();

  private:
    Stage& stage_;
    const Clock& clock_;
};

}  // namespace hb::chaos
