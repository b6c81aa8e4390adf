// WitnessStore: the clusters that a witness serves: for each a file with its key, and one with its
// ballot, which is on disk before any node hears of it.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "common/base/result.hpp"
#include "daemons/guards/hb-witness/witness_core.hpp"

namespace hb::witness {

struct ServedCluster {
    std::string name;  // of its files: "node1+node2-1a2b3c4d"
    std::string key;
};

[[nodiscard]] std::string to_text(const Ballot& ballot);
[[nodiscard]] Result<Ballot> parse_ballot(std::string_view text);

class WitnessStore {
  public:
    explicit WitnessStore(std::string directory) : directory_(std::move(directory)) {}

    // Files that cannot be read are left out, and told.
    [[nodiscard]] Result<std::vector<ServedCluster>> clusters(
        std::vector<std::string>& problems) const;
    // Something was added or removed when this is another value.
    [[nodiscard]] std::int64_t changed() const;

    // By root, for the user that owns the directory. `nodes`: "node1,node2". False: it was there.
    [[nodiscard]] Result<bool> add(const std::string& nodes, const std::string& key) const;
    [[nodiscard]] Result<void> remove(const std::string& wanted) const;

    [[nodiscard]] Result<Ballot> ballot(const std::string& name) const;
    [[nodiscard]] Result<void> keep(const std::string& name, const Ballot& ballot) const;
    // Fails if the file system is full or read-only. It does not wait for the disk.
    [[nodiscard]] Result<void> try_writing() const;

  private:
    [[nodiscard]] std::string path(const std::string& name, const char* what) const {
        return directory_ + "/" + name + what;
    }
    std::string directory_;
};

}  // namespace hb::witness
