// `hactl lost` on a simulated node. The plan is made by hactl's own code. This admin tells the
// truth: the command names the nodes that are off, and is given up if one of them boots.
#pragma once

namespace hb::sim {

class Node;

// Lets the world run meanwhile. Returns whether the loss was declared.
bool run_lost_command(Node& node, bool accepts_data_loss);

}  // namespace hb::sim
