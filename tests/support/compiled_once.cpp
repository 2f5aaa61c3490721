#include "tests/support/compiled_once.hpp"

namespace rc {

template void detail::checkGTest(void (*&&)());
template void detail::checkGTest(void (*&&)(std::uint64_t));
template Gen<int> gen::inRange(int, int);
template Gen<std::int64_t> gen::inRange(std::int64_t, std::int64_t);
template Gen<std::uint64_t> gen::inRange(std::uint64_t, std::uint64_t);
template Gen<std::int64_t> gen::arbitrary<std::int64_t>();
template Gen<std::uint64_t> gen::arbitrary<std::uint64_t>();
template Gen<std::string> gen::arbitrary<std::string>();
template bool Gen<bool>::operator*() const;
template int Gen<int>::operator*() const;
template std::int64_t Gen<std::int64_t>::operator*() const;
template std::uint64_t Gen<std::uint64_t>::operator*() const;
template std::string Gen<std::string>::operator*() const;

}  // namespace rc
