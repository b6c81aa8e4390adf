#include "daemons/hb-master/group_files/tree_history.hpp"
