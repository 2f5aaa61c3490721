# lockstep::proto: the C++ that protoc makes of formats/proto/*.proto. Generated code is not held to our
# warnings, and its headers count as a system's.
find_package(Protobuf REQUIRED)

set(generated ${PROJECT_BINARY_DIR}/generated)
add_library(lockstep_proto STATIC)
foreach(name etcd history kubernetes)
  set(proto ${PROJECT_SOURCE_DIR}/formats/proto/${name}.proto)
  set(code ${generated}/formats/proto/${name}.pb.cc ${generated}/formats/proto/${name}.pb.h)
  add_custom_command(
    OUTPUT ${code}
    COMMAND ${CMAKE_COMMAND} -E make_directory ${generated}
    COMMAND protobuf::protoc --cpp_out=${generated} --proto_path=${PROJECT_SOURCE_DIR} ${proto}
    DEPENDS ${proto})
  target_sources(lockstep_proto PRIVATE ${code})
endforeach()
target_include_directories(lockstep_proto SYSTEM PUBLIC $<BUILD_INTERFACE:${generated}>)
set_target_properties(lockstep_proto PROPERTIES EXPORT_NAME proto)
target_link_libraries(lockstep_proto PUBLIC protobuf::libprotobuf-lite)
add_library(lockstep::proto ALIAS lockstep_proto)
