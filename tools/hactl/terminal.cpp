#include "tools/hactl/terminal.hpp"
