# Sources that a unity build compiles together (see LockstepUnity.cmake). A new file needs no entry:
# the files of a library that are not listed here form one more group. The files of a group must not
# have file-local names in common, so if the compiler reports a redefinition, rename yours.

lockstep_unity_group(backends backend limits queue chubby/caches chubby/cell chubby/client_session
  chubby/messages consul/client consul/store consul/locks/api_lock consul/locks/entry etcd/calls
  etcd/client etcd/lessor etcd/machine etcd/store etcd/locks/mutex etcd/locks/semaphore raft/applier
  raft/consensus raft/election raft/entry raft/log raft/member raft/member_options raft/member_pump
  raft/membership raft/messages raft/reads raft/replicated_server raft/replication
  raft/service/client_session raft/service/variant records/record records/locks/azure_blob_lease
  records/locks/dynamodb_lock records/locks/k8s_lease records/locks/nfs_lock_directory
  records/locks/quartz_check_in records/locks/renewed_record records/locks/s3_lock_file
  redis/blocking redis/commands_server)
lockstep_unity_group(backends chubby/server chubby/locks/chubby_lock etcd/messages etcd/session
  raft/fail_over raft/fail_over_with_client records/client records/storage records/store
  redis/client_bytes redis/commands redis/commands_bits redis/commands_config
  redis/commands_connection redis/commands_hash redis/commands_list redis/commands_pop
  redis/commands_pubsub redis/commands_script redis/commands_set redis/commands_transaction
  redis/commands_zrange redis/config redis/deployment redis/functions redis/lua_bit redis/lua_cjson
  redis/lua_cmsgpack redis/lua_functions redis/lua_struct redis/reply redis/script
  redis/script_memory)
lockstep_unity_group(backends consul/messages consul/server etcd/locks/entry
  etcd/locks/server_siblings raft/locks/single_server_change redis/as_typed redis/client
  redis/command redis/commands_info redis/commands_key redis/commands_random redis/commands_rename
  redis/commands_replication redis/commands_scan redis/commands_stream redis/commands_zcombine
  redis/database redis/dispatch redis/eviction redis/persistence redis/script_random
  redis/script_values redis/sentinel redis/sentinel_failover redis/sha1 redis/storage
  redis/subscriptions redis/text redis/unsupported redis/value redis/locks/blpop
  redis/locks/fence_after redis/locks/fence_atomic redis/locks/fence_clock redis/locks/fenced
  redis/locks/getset_ts redis/locks/local_first redis/locks/owner_hash redis/locks/reentrant_setnx
  redis/locks/setnx redis/locks/setnx_expire redis/locks/setnx_owned)
lockstep_unity_group(backends etcd/server etcd/locks/k8s_lease raft/leader_client raft/locks/entry
  raft/service/messages redis/script_redis redis/script_sandbox redis/locks/fail_over
  redis/locks/polling redis/locks/reentrant redis/locks/setpx redis/locks/setpx_del
  redis/locks/setpx_evicted redis/locks/setpx_getdel redis/locks/setpx_lease redis/locks/setpx_pid
  redis/locks/wait redis/redlock/expire_tail redis/redlock/extend redis/redlock/instances
  redis/redlock/valid_late redis/semaphores/counter redis/semaphores/counter_lua
  redis/semaphores/zset_clientclock redis/tutorial/lock redis/tutorial/semaphore sql/database
  sql/database_named sql/database_rows sql/tables sql/locks/deadlock_keep sql/locks/mssql_applock
  sql/locks/mysql_getlock sql/locks/pooler sql/locks/row_ttl sql/locks/session
  sql/locks/session_lock sql/locks/transaction sql/locks/transaction_lock zookeeper/locks/rw
  zookeeper/locks/seq)
lockstep_unity_group(backends etcd/locks/siblings raft/locks/raft_lock records/server
  records/locks/entry redis/commands_zset redis/redlock/redlock redis/redlock/variants sql/driver
  sql/lock_table sql/monitor sql/statement sql/locks/entry sql/locks/resource_rows
  zookeeper/messages zookeeper/locks/curator)
lockstep_unity_group(backends raft/storage raft/service/server sql/pooler zookeeper/data
  zookeeper/tree zookeeper/watches)
lockstep_unity_group(backends raft/service/lock_machine records/locks/gcs_lock redis/locks/entry
  redis/redlock/replicated sql/server sql/sessions zookeeper/client zookeeper/locks/ephemeral
  zookeeper/locks/sequence)
lockstep_unity_group(backends redis/commands_string redis/replication redis/server redis/locks/fair
  redis/locks/watchdog redis/locks/watchdog_leak redis/semaphores/permit_expirable)
lockstep_unity_group(backends redis/redlock/key_shared_node redis/semaphores/semaphore
  redis/semaphores/zset_lua sql/locks/autoreconnect zookeeper/machine zookeeper/server
  zookeeper/locks/entry zookeeper/tutorial/lock)
lockstep_unity_group(workloads counter resource session several turns workload)
lockstep_unity_group(checker by_key check_result core_of holds late_copy linearizable lock_input
  model operation order_cycle overlaps stuck models/kv models/leader models/lease models/mutex
  models/owner_mutex models/reentrant_fenced_mutex models/reentrant_mutex models/register
  models/rw_lock models/set monitors/permits properties/belief_exclusion properties/interleaved
  properties/ledger properties/overlap properties/story properties/transfers)
lockstep_unity_group(checker property running_holds symbols models/fenced_mutex monitors/hold_state
  monitors/holds monitors/monitor properties/bounded_wait properties/effects properties/leadership
  properties/waits_for)
lockstep_unity_group(checker models/semaphore properties/deadlock_freedom properties/lease_mutex)
lockstep_unity_group(nemesis clock_drift fault_kind link_trouble node_trouble)
lockstep_unity_group(nemesis duplicate nemesis)
lockstep_unity_group(formats history/csv history/detect history/edn history/file
  history/independent_keys history/jsonl history/op_field history/op_words history/parts
  history/stream import/directories import/event_gaps import/recorded_files import/recording
  import/time_order logs/clock_skew_bounds logs/line_pattern logs/rotated_logs
  logs/heuristics/handle_ids logs/heuristics/lock_acts)
lockstep_unity_group(formats logs/event_spool logs/line_matcher logs/line_shapes logs/log_kinds
  logs/log_reader logs/timelines logs/records/log_entries time/time_format time/time_zone)
lockstep_unity_group(formats logs/holds/check_events logs/holds/doubts logs/holds/hold_history
  logs/holds/hold_tracker logs/holds/hosts logs/holds/lock_names logs/holds/owner_names
  logs/holds/pattern_report)
lockstep_unity_group(formats history/json_operation import/initial_state
  logs/heuristics/lease_text logs/heuristics/lock_words logs/heuristics/log_tokens
  logs/heuristics/vocabulary logs/records/export_columns logs/records/hold_table
  logs/records/json_record logs/records/log_line logs/records/query_results
  logs/records/record_fields logs/records/trace_spans logs/records/user_fields
  logs/records/xml_events logs/servers/lock_queue
  logs/servers/postgres_entries logs/servers/postgres_locks logs/servers/zookeeper_log scenario/lesson
  scenario/write)
lockstep_unity_group(formats history/log logs/heuristics/name_boundaries
  logs/servers/etcd_watch logs/servers/postgres_log
  scenario/saved_outcome syntax/edn syntax/json_depth syntax/json_objects
  syntax/json_writer syntax/placed_json syntax/table_rows syntax/toml_depth text/blank_lines
  text/clean_name text/decoding text/gzip text/pages_ahead text/shell_word text/unicode text/utf8
  time/month_names time/zone_names)
lockstep_unity_group(formats protocols/coordination protocols/etcd protocols/etcd_keys
  protocols/grpc protocols/zookeeper protocols/zookeeper_calls)
lockstep_unity_group(formats protocols/nats protocols/nats_jetstream)
lockstep_unity_group(formats protocols/http2 protocols/http2_calls protocols/http_stores/consul
  protocols/http_stores/dynamodb protocols/http_stores/dynamodb_expressions
  protocols/http_stores/kubernetes protocols/http_stores/kubernetes_objects protocols/http_stores/s3
  protocols/http_stores/store_call protocols/http_stores/stored_fields protocols/request_kind)
lockstep_unity_group(formats protocols/bson_tree protocols/mongodb protocols/mongodb_accesses
  protocols/mongodb_commands protocols/postgres_dialect protocols/redis_key_specs)
lockstep_unity_group(formats history/proto scenario/saved_scenario syntax/lenient_json
  time/timestamp)
lockstep_unity_group(findings diagnosis/assumption diagnosis/incident diagnosis/lease_left
  diagnosis/question diagnosis/reason diagnosis/reason_clocks diagnosis/reason_missed_renewal
  diagnosis/reason_of_verdict diagnosis/remedy diagnosis/requested_lease diagnosis/servers
  diagnosis/severity diagnosis/story diagnosis/timeline_lanes diagnosis/traced diagnosis/warnings)
lockstep_unity_group(reports report export/check_report export/edn export/graphviz
  export/perfetto export/sarif export/shiviz html/html html/library_report
  html/recording_page html/run_summary html/timeline html/picture/failover)
lockstep_unity_group(reports export/outcome_json html/libraries_page html/prevention
  html/picture/lanes html/picture/moments html/picture/causal_order html/picture/messages
  html/picture/server_grants html/picture/participants html/picture/picture html/picture/remarks
  html/picture/sentence html/picture/steps html/picture/transfer_values html/picture/waits
  text/summary)
lockstep_unity_group(findings diagnosis/reason_of_program diagnosis/cause/cause_steps
  diagnosis/cause/cause_words diagnosis/cause/damage
  diagnosis/cause/interruption diagnosis/cause/lock_gap diagnosis/cause/two_holders
  diagnosis/cause/race diagnosis/cause/waiting)
lockstep_unity_group(findings diagnosis/cause/history_of_holds diagnosis/cause/history_of_waiting
  diagnosis/cause/history_steps diagnosis/cause/message_history
  diagnosis/cause/request_code diagnosis/cause/missing_item diagnosis/code_excerpts)
lockstep_unity_group(reports html/matrix_page html/timeline_data html/picture/names
  html/picture/passing_run text/text)
lockstep_unity_group(harness contained contention directed_faults distrust draw plug_in problems
  quorum recorder
  recorder_store recorder_trace run shrink analysis/counterfactual injection/aim
  injection/aim_clients injection/aim_clocks injection/aim_met injection/aim_network
  injection/aim_servers injection/fault_class injection/joined_fault isolation/child_process
  isolation/packet isolation/plugin_variables matrix/fencing search/exhaust search/state_count search/strategies/random
  search/strategies/strategy)
lockstep_unity_group(harness sweep analysis/odds catalog/defects matrix/expected_verdicts
  matrix/matrix
  search/default_faults search/witness_pattern search/strategies/guided search/strategies/stroke
  search/strategies/swarm search/strategies/targeted shrink/clients shrink/faults)
lockstep_unity_group(harness shrink/settings)
lockstep_unity_group(harness analysis/no_return analysis/thresholds search/lock_states
  shrink/afresh)
lockstep_unity_group(programs host_support program files/dirty_pages files/file_times
  files/host_files files/journal files/location files/node_files files/proc_files files/record_locks
  files/system_files kernel/clocks kernel/cycle_counter kernel/kernel kernel/memory_map
  kernel/output kernel/process_lifecycle kernel/signals kernel/stall_detector kernel/symbols
  kernel/thread kernel/timers kernel/vdso_image net/address net/interfaces net/network net/resolver
  net/socket net/socket_options net/socket_tables sandbox/confinement sandbox/exec sandbox/launch
  sandbox/machine kernel/startup)
lockstep_unity_group(programs sandbox/overlay_mounts sandbox/seccomp_filter
  syscalls/attributes syscalls/clocks syscalls/datagrams
  syscalls/directories syscalls/futex syscalls/interfaces syscalls/locks syscalls/machine
  syscalls/open syscalls/paths syscalls/poll syscalls/processes syscalls/read syscalls/signals
  syscalls/sockets syscalls/stat syscalls/sync syscalls/timers syscalls/unix_sockets syscalls/write)
lockstep_unity_group(programs copies/arena copies/call_effects copies/call_recorder
  copies/copied_start copies/copy_store copies/memory_image copies/process_image
  copies/recorded_start copies/recording copies/stand_ins copies/start)
lockstep_unity_group(programs net/tls_end net/tls_library)
lockstep_unity_group(programs kernel/hardware_emulation kernel/spin_loop sandbox/supervisor
  sandbox/traced_thread syscalls/table)
lockstep_unity_group(programs/deployment config/compose/compose_groups config/compose/compose_merge
  config/compose/compose_project config/compose/compose_service config/compose/compose_yaml
  config/compose/dockerfile load/http_selector services/group_images)
lockstep_unity_group(programs/deployment config/connection_settings config/deployment
  config/env_file config/read_groups config/read_traffic config/secrets services/database_setup
  services/service_access)
lockstep_unity_group(cli cli browse/browser browse/lesson_pages browse/lesson_site
  browse/playground_location browse/verb_lesson browse/verb_open browse/verb_playground
  check/in_parts check/incident check/input check/output check/page
  commands/matrix_text commands/verb_doctor commands/verb_manual
  commands/verb_version input/plug_in libraries/files
  libraries/other_version libraries/terminal_table output/exports output/folder output/guard
  output/manifest output/result_names output/staging scaffold/install_location support/descriptor
  support/memory_pressure support/spread support/workflow_filter)
lockstep_unity_group(cli check/follow output/file support/complaint support/interrupt
  support/out_of_memory)
lockstep_unity_group(cli check/follow_check check/initial_state check/order_graph check/streaming
  check/verb_check commands/verb_shrink output/envelope_files
  output/envelope_page scaffold/new_project)
lockstep_unity_group(cli commands/verb_demo)
lockstep_unity_group(cli commands/verb_envelope commands/verb_replay
  libraries/cells output/shrink_files sweep/progress)
lockstep_unity_group(cli commands/verb_exhaust scaffold/verb_new)
lockstep_unity_group(cli commands/verb_run
  input/scenario_source output/run_files sweep/verb_sweep)
lockstep_unity_group(cli commands/verb_list commands/verb_matrix)
lockstep_unity_group(cli commands/verb_odds sweep/verb_campaign)
lockstep_unity_group(cli libraries/verb_libraries sweep/files)
lockstep_unity_group(cli grammar/command grammar/check_command grammar/compare_commands
  grammar/debug_commands grammar/search_commands grammar/setup_commands grammar/shared_options
  grammar/start_commands grammar/test_commands grammar/values)
lockstep_unity_group(cli catalog/catalog help/completion help/content help/layout help/man_page
  help/verb_help input/unknown_name)
lockstep_unity_group(cli input/checkout input/project_file
  output/json_envelope scaffold/verb_init scaffold/workflow)

# These files all use the same file-local names.
lockstep_compile_alone(checker properties/document properties/effect_exclusion
  properties/fenced_safety properties/job_once properties/lock_linearizability
  properties/loss_detection properties/money properties/no_lost_update properties/no_overselling
  properties/permits properties/release_rights properties/service_exclusion properties/token_order
  properties/wait_cycle)
lockstep_compile_alone(nemesis clock_jump crash message_delay packet_loss partition pause
  power_loss reorder)
lockstep_compile_alone(workloads document election inventory job session_store throttled transfer)

# CLI11 and Beast take long to compile and define many global names.
lockstep_compile_alone(cli command_line browse/folder_server)

# It defines TOML_IMPLEMENTATION, which must precede every include of toml++.
lockstep_compile_alone(formats syntax/toml_parser)
lockstep_unity_group(harness/directed orders data_comparison load_shrinking
  window_search fresh_runs remembered_runs undoing_runs unread_stores expected_data value_pattern)
lockstep_unity_group(harness/directed/races flows recording unit_summary race_plan
  rivals)
lockstep_unity_group(harness/directed/races group_test race_search serial_orders stop_search
  sealed_values)
lockstep_unity_group(programs/deployment/directed conductor changed_data checked_order data_fields
  directed_cluster job_turns order_runner)
lockstep_unity_group(programs/deployment/directed/stores mysql_store mysql_tables postgres_store
  redis_store sql_store)
lockstep_unity_group(tests/programs copies/copies_test copies/runtimes_test)
lockstep_unity_group(harness/assess plan/storm plan/storm_source plan/program_storms plan/model_storms
  plan/protocol_trials plan/adversary plan/adversary_strategy experiments/storm_shrinking)
lockstep_unity_group(findings diagnosis/cause/datagram_cause diagnosis/cause/acquisition)
