# A project that uses lockstep::checker as it was installed.
cmake_minimum_required(VERSION 3.25)
project(checker_user LANGUAGES CXX)
find_package(lockstep REQUIRED COMPONENTS checker)
add_executable(checker_user user.cpp)
target_compile_features(checker_user PRIVATE cxx_std_20)
target_link_libraries(checker_user PRIVATE lockstep::checker)
