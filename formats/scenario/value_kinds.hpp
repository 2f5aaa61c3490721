#pragma once
// The kinds of containers among the values of a scenario file.

#include "formats/scenario/fields.hpp"

namespace lockstep::scenario_file {

template <class Value>
concept Optional = requires(Value value) { value.has_value(); };

template <class Value>
concept Pair = requires { typename Value::second_type; };

template <class Value>
concept Map = requires { typename Value::mapped_type; };

template <class Value>
concept ListOfTables = !Optional<Value> && Table<typename Value::value_type>;

}  // namespace lockstep::scenario_file
