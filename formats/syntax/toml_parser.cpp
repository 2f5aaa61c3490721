// toml++ itself: all that is more than a declaration to the files that read tables with it.
#define TOML_IMPLEMENTATION

#include "core/toml.hpp"
