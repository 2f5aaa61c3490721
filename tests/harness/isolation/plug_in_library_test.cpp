#include "harness/isolation/plug_in_library.hpp"

#include <gtest/gtest.h>

namespace lockstep {
namespace {

TEST(WaysOutside, AreClocksChanceFilesAndThreads) {
  for (const char* symbol :
       {"rand", "time", "clock_gettime", "getenv", "getpid", "open", "pthread_create", "syscall",
        "printf", "exit", "dlsym", "a_function_that_nobody_knows",
        "_ZNSt6chrono3_V212steady_clock3nowEv", "_ZNSt6chrono3_V212system_clock3nowEv",
        "_ZNSt13random_device9_M_getvalEv", "_ZSt4cout",
        "_ZNSt13basic_filebufIcSt11char_traitsIcEEC1Ev",
        "_ZNSt6thread15_M_start_threadESt10unique_ptrINS_6_StateESt14default_deleteIS1_EEPFvvE",
        "_ZN4curl4easy4StepEv"}) {
    EXPECT_TRUE(leads_outside(symbol)) << symbol;
  }
}

TEST(WaysOutside, AreNotMemoryTextsExceptionsAndWhatALockMayCall) {
  for (const char* symbol :
       {"memcpy", "strlen", "abort", "_Znwm", "_ZdlPvm", "__cxa_throw", "_Unwind_Resume",
        "_ZNSt7__cxx1112basic_stringIcSt11char_traitsIcESaIcEE9_M_createERmm",
        "_ZSt20__throw_length_errorPKc", "_ZTVN10__cxxabiv120__si_class_type_infoE",
        "_ZTISt9exception", "_ZN8lockstep5redis5entryE"}) {
    EXPECT_FALSE(leads_outside(symbol)) << symbol;
  }
}

}  // namespace
}  // namespace lockstep
