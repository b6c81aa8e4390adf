// GroupOrders: the part that the files of groups play in `hactl apply`, as FileOrders sees it.
#pragma once

#include <functional>
#include <optional>

#include "common/base/result.hpp"
#include "common/config/file_set.hpp"

namespace hb::master {

class GroupOrders {
  public:
    using Then = std::function<void(Result<void>)>;

    virtual ~GroupOrders() = default;
    // Reads and tests the files, and completes the offer. Without a proposal of root, it offers the
    // group for which `auto=on` has asked, if there is one.
    virtual void offer(std::optional<config::GroupOffer> proposal, FilesNumber number,
                       std::function<void(Result<config::GroupOffer>)> then) = 0;
    // Tests the files and reloads the service, without a word to other nodes (S9).
    virtual void load(const config::GroupOffer& proposal, Then then) = 0;
    // Puts the files of another node in place, and tests them.
    virtual void check(const config::GroupOffer& offer, FilesNumber number, Then then) = 0;
    // All nodes that are heard have accepted the offer of this node.
    virtual void commit(FilesNumber number, Then then) = 0;
    // Returns the empty text if this node has no files of that group.
    [[nodiscard]] virtual GroupName name_of(const config::GroupOffer& offer) const = 0;
    // Whether this node has reloaded its service for its own offer, before any peer has answered.
    [[nodiscard]] virtual bool has_reloaded(const config::GroupOffer& offer) const = 0;
};

}  // namespace hb::master
