// The log lines about the copy of replicated data on this node.
#pragma once

#include <string>

#include "daemons/hb-resource/data/data_facts.hpp"
#include "daemons/hb-resource/data/local_copy.hpp"

namespace hb::resource {

void say_of_data(const DataFacts& facts, Level level, std::string id, std::string text,
                 DataOutput& out);
// Logs a call of the driver that has failed, or has changed something that an admin cares about.
void log_call(const LocalCopy::Ended& ended, const DataFacts& facts, DataOutput& out);

}  // namespace hb::resource
