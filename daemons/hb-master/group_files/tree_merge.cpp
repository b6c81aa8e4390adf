#include "daemons/hb-master/group_files/tree_merge.hpp"
