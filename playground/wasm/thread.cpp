// Registers the destructor of a thread_local. libc++abi defines this only for systems with threads.
// It can do nothing here, because the only thread lives as long as the page.

extern "C" int __cxa_thread_atexit(void* (*)(void*), void*, void*) {  // NOLINT: the ABI's name
  return 0;
}
