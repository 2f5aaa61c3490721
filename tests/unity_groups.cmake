# Tests that a unity build compiles together. cmake/unity_groups.cmake has the rules.

lockstep_compile_alone(tests/env join_test)
lockstep_unity_group(tests/core random_test time_test)
lockstep_unity_group(tests/sim agenda_test disk_test keep_alive_test ports_test)
lockstep_unity_group(tests/backends libraries_test locks_acquire_test locks_every_test
  locks_lease_test locks_release_test queue_test redis_eviction_test redis_observer_test
  redis_string_test redis_transaction_test traits_test consul/store_test etcd/etcd_history_test
  etcd/lessor_test raft/consensus_test raft/member_test raft/raft_service_history_test
  redis/as_typed_test redis/client_bytes_test redis/keyspaces_test redis/redlock_test
  redis/replication_test redis/semaphore_test redis/sentinel_test redis/server_clock_test
  redis/variants_test sql/advisory_locks_test sql/named_locks_test sql/pooler_test sql/rows_test
  sql/server_test zookeeper/tutorial_test)
lockstep_unity_group(tests/backends redis_collections_test chubby/chubby_history_test
  raft/encoding_test raft/raft_service_deadlines_test)
lockstep_unity_group(tests/backends redis_expiry_test consul/consul_history_test)
lockstep_unity_group(tests/backends redis_persistence_test raft/raft_service_locks_test
  redis/tutorial_test sql/row_locks_test)
lockstep_unity_group(tests/backends redis_script_test records/locks_test zookeeper/locks_test)
lockstep_unity_group(tests/backends redis_server_test etcd/watch_test)
lockstep_unity_group(tests/backends chubby/cell_test etcd/store_test sql/locks_test)
lockstep_unity_group(tests/checker agreement_test docs_test models_test operation_test property_test
  properties/leadership_test properties/livelock_test properties/permits_test
  properties/transactional_test properties/workload_invariants_test)
lockstep_unity_group(tests/checker order_cycle_test recorded_test properties/readers_test
  properties/wait_cycle_test)
lockstep_unity_group(tests/formats xml_events_test history/csv_test history/parts_test
  import/event_gaps_test import/recording_test logs/clock_skew_bounds_test logs/check_events_test
  syntax/placed_json_test text/blank_lines_test text/decoding_test
  text/gzip_test text/shell_word_test text/unicode_test time/timestamp_test)
lockstep_unity_group(tests/formats history/detect_test logs/line_pattern_test)
lockstep_unity_group(tests/formats history/edn_test logs/lock_words_test)
lockstep_unity_group(tests/formats history/log_test logs/log_kinds_test)
lockstep_unity_group(tests/formats history/proto_test syntax/edn_test)
lockstep_unity_group(tests/reports diagnosis/incident_test export/check_report_test
  export/outcome_json_test html/matrix_page_test html/pages_test
  html/picture_test html/timeline_test html/odds_page_test)
lockstep_unity_group(tests/harness/campaign campaign_file_test shard_test)
lockstep_unity_group(tests/harness document_test explanations_test fencing_test permits_test
  quorum_test recorder_test analysis/no_return_test
  injection/between_commands_test injection/fault_class_test injection/force_unlock_test
  matrix/scoreboard_test search/strategies_test)
lockstep_unity_group(tests/harness election_test run_test sweep_test workloads_test
  zookeeper_linearizable_test analysis/envelope_test isolation/packet_test matrix/matrix_test
  search/default_faults_test)
lockstep_unity_group(tests/harness shrink_test injection/dead_thread_test)
lockstep_unity_group(tests/harness analysis/thresholds_test search/exhaust_test)
lockstep_unity_group(tests/programs/workers command_test examples_test failure_log_test
  http_requests_test lock_keys_test programs_test simulated_redis_test
  threads_test unsimulated_test waiters_test write_basis_test)
lockstep_unity_group(tests/programs arch_test confinement_test conformance_test container_test
  faults_test leftovers_test locks_test machine_test overlay_mounts_test power_loss_test races_test
  run_test runaway_test tcp_test)
lockstep_unity_group(tests/cli/libraries libraries_test one_file_test redis_py_model_test)
lockstep_unity_group(tests/cli evidence_test limits_test program_test tour_test untested_test
  usage_test user_text_test browse/lesson_test browse/open_test browse/playground_test
  check/check_test check/incident_test check/kinds_test check/known_histories_test check/long_test
  check/open_end_test check/page_test check/parts_test check/recordings_test check/times_test
  check/writers_test commands/misleading_stories_test commands/replay_test
  commands/saved_stories_test commands/search_test commands/shrink_test commands/summary_cause_test
  input/saved_scenarios_test output/file_test output/folder_test
  output/ownership_test output/pages_test output/staging_test scaffold/install_location_test
  sweep/campaign_kill_test sweep/campaign_test sweep/sweep_test)
lockstep_unity_group(tests/cli check/user_files_test commands/run_test)
lockstep_unity_group(tests/conformance/servers campaign_engines_test etcd_cluster_test
  etcd_lock_test etcd_process etcd_same_answers_test mariadb_named_locks_test mariadb_process
  pgbouncer_process postgres_pooler_test postgres_same_answers_test redis_clock_test
  redis_random_commands_test redis_same_replies_test tcp_proxy zookeeper_same_answers_test)
lockstep_unity_group(tests/conformance/servers etcd_text postgres_log_test postgres_standby_test
  redis_replica_test zookeeper_ensemble_test)
lockstep_unity_group(tests/conformance/servers postgres_process postgres_text redis_sentinel_test)
lockstep_unity_group(tests/conformance/redis coverage_test exchanges_test servers)
lockstep_unity_group(tests/fuzz checker corpus_test csv edn edn_gzip etcd_watch hold_table json
  jsonl lenient_json line_pattern lock_log log mysql_log outcome postgres_locks postgres_log proto
  query_results recording redis_monitor rotated_logs scenario stream text timestamp trace_spans
  user_fields zookeeper_log)
lockstep_unity_group(tests/playground challenge_test change_test preview_test)
lockstep_unity_group(tests/architecture bans bans_test floors names_test packages_test plugins
  references_test sentences_test shape shape_test source)
lockstep_unity_group(tests/architecture coroutines coroutines_test public_headers_test)
lockstep_unity_group(tests/sdk common_bugs_test gtest_macros_test manual_test out_of_memory_test
  plug_in_test traits_test)
lockstep_unity_group(tests/docs code_test command_runner command_runner_test page
  page_test)

# These files have file-local names in common with the unlisted files of their directories.
lockstep_compile_alone(tests/backends raft/raft_service_machine_test raft/safety_checks
  raft/safety_faults raft/safety_group raft/safety_plots raft/safety_run raft/safety_test
  records/store_test sql/tables_test zookeeper/sessions_test zookeeper/tree_test)
lockstep_compile_alone(tests/checker linearizable_test properties/deadlock_freedom_test
  properties/exclusion_test properties/fencing_test properties/money_test properties/service_test)
lockstep_compile_alone(tests/sim channel_test clock_test link_test node_test)
lockstep_compile_alone(tests/workloads resource_test)
