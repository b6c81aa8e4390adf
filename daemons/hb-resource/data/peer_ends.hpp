// PeerEnds: the addresses that the other nodes with a copy have last said. They are kept while a
// node is silent or restarts, because its database may still be replicating.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "daemons/hb-resource/data/data_facts.hpp"
#include "daemons/lib/shared/data/driver.hpp"

namespace hb::resource {

class PeerEnds {
  public:
    void learn(const DataFacts& facts);

    [[nodiscard]] Admission admission(const DataFacts& facts) const;
    [[nodiscard]] std::vector<std::string> hosts() const;

  private:
    std::map<NodeId, DataEnds> said_;
};

}  // namespace hb::resource
