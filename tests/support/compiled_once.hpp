#pragma once
// What most laws ask of rapidcheck. Each of these brings some hundred functions with it, which each
// test program would compile again. No test includes this: it is among their precompiled headers.

#include <gtest/gtest.h>
#include <rapidcheck/gtest.h>

#include <cstdint>
#include <string>

namespace rc {

extern template void detail::checkGTest(void (*&&)());
extern template void detail::checkGTest(void (*&&)(std::uint64_t));
extern template Gen<int> gen::inRange(int, int);
extern template Gen<std::int64_t> gen::inRange(std::int64_t, std::int64_t);
extern template Gen<std::uint64_t> gen::inRange(std::uint64_t, std::uint64_t);
extern template Gen<std::int64_t> gen::arbitrary<std::int64_t>();
extern template Gen<std::uint64_t> gen::arbitrary<std::uint64_t>();
extern template Gen<std::string> gen::arbitrary<std::string>();
extern template bool Gen<bool>::operator*() const;
extern template int Gen<int>::operator*() const;
extern template std::int64_t Gen<std::int64_t>::operator*() const;
extern template std::uint64_t Gen<std::uint64_t>::operator*() const;
extern template std::string Gen<std::string>::operator*() const;

}  // namespace rc
