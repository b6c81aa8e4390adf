#include "tools/hactl/own_files.hpp"
