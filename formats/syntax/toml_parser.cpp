// Compiles the implementation of toml++ once. Other files see only its declarations.
#define TOML_IMPLEMENTATION

#include "formats/syntax/toml.hpp"
