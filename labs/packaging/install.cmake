# `cmake --install` makes a tree that holds no absolute path, so that it can be moved:
#   bin/kraftlab          the command
#   lib/kraftlab/         laid out like a checkout whose build/ is ready, but without the build's files
#   share/                the manual page and the completion
set(INSTALLED_ROOT lib/kraftlab)
set(PACKAGING ${CMAKE_CURRENT_LIST_DIR})

# The libraries in fallback/ come after the system's own (bundle_libraries).
string(JOIN : installed_rpath $ORIGIN/kafka/libs /usr/lib/${CMAKE_LIBRARY_ARCHITECTURE} /usr/lib64 /usr/lib
       $ORIGIN/fallback $ORIGIN/kafka/libs/fallback)

# The programs are those that `distribution` and `kraftlab` depend on, at their places in the build.
get_target_property(of_distribution distribution MANUALLY_ADDED_DEPENDENCIES)
get_target_property(of_labs kraftlab MANUALLY_ADDED_DEPENDENCIES)
set(programs kraftlab ${of_distribution} ${of_labs})
list(REMOVE_DUPLICATES programs)
set(finish_programs)
foreach(program ${programs})
  get_target_property(folder ${program} RUNTIME_OUTPUT_DIRECTORY)
  cmake_path(RELATIVE_PATH folder BASE_DIRECTORY ${CMAKE_BINARY_DIR})
  cmake_path(SET folder NORMALIZE ${INSTALLED_ROOT}/build/${folder})
  # Not install(TARGETS), which leaves an empty entry, the current folder, in the build's RPATH.
  install(PROGRAMS $<TARGET_FILE:${program}> DESTINATION ${folder})
  string(APPEND finish_programs "
    set(file \"\$ENV{DESTDIR}\${CMAKE_INSTALL_PREFIX}/${folder}/$<TARGET_FILE_NAME:${program}>\")
    file(RPATH_CHANGE FILE \"\${file}\" OLD_RPATH [[${PADDED_RPATH}]] NEW_RPATH [[${installed_rpath}]])
    if(CMAKE_INSTALL_DO_STRIP)
      execute_process(COMMAND_ERROR_IS_FATAL ANY COMMAND \"${CMAKE_STRIP}\" \"\${file}\")
    endif()")
endforeach()
install(CODE "execute_process(COMMAND_ERROR_IS_FATAL ANY COMMAND \"${PACKAGING}/bundle_libraries\"
                              \"\$ENV{DESTDIR}\${CMAKE_INSTALL_PREFIX}/${INSTALLED_ROOT}/build\" fallback)")
install(CODE "${finish_programs}")
install(DIRECTORY ${KAFKA_TREE}/bin ${KAFKA_TREE}/config DESTINATION ${INSTALLED_ROOT}/build/kafka
        USE_SOURCE_PERMISSIONS)
install(DIRECTORY ${CMAKE_BINARY_DIR}/locale DESTINATION ${INSTALLED_ROOT}/build)

# The notes and the labs send their readers to the broker's code and to the compose files.
install(DIRECTORY broker compose labs notes protocol DESTINATION ${INSTALLED_ROOT} USE_SOURCE_PERMISSIONS
        REGEX "/labs/(packaging|cli/commands\\.txt)$" EXCLUDE
        PATTERN __pycache__ EXCLUDE PATTERN "*.crt" EXCLUDE)
install(FILES ${PACKAGING}/packages.txt ${PACKAGING}/packages_elsewhere.txt DESTINATION ${INSTALLED_ROOT}/labs/packaging)
install(DIRECTORY tests/labs/mutants DESTINATION ${INSTALLED_ROOT}/tests/labs FILES_MATCHING PATTERN "*.py"
        PATTERN __pycache__ EXCLUDE)  # `kraftlab author check` needs the mutants.
install(PROGRAMS lab DESTINATION ${INSTALLED_ROOT})
install(FILES README.md CHANGELOG.md LICENSE NOTICE .dockerignore DESTINATION ${INSTALLED_ROOT})
install(PROGRAMS ${PACKAGING}/kraftlab DESTINATION bin)
install(FILES ${PACKAGING}/completion DESTINATION share/bash-completion/completions RENAME kraftlab)

set(GENERATED ${CMAKE_BINARY_DIR}/packaging)
file(MAKE_DIRECTORY ${GENERATED})
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS labs/cli/commands.txt
             ${PACKAGING}/installed_commands.awk ${PACKAGING}/manual_page.awk ${PACKAGING}/kraftlab.1.in)
execute_process(COMMAND awk -f ${PACKAGING}/installed_commands.awk ${CMAKE_SOURCE_DIR}/labs/cli/commands.txt
                OUTPUT_FILE ${GENERATED}/commands.txt COMMAND_ERROR_IS_FATAL ANY)
execute_process(COMMAND awk -f ${PACKAGING}/manual_page.awk -v version=${PROJECT_VERSION}
                        ${GENERATED}/commands.txt ${PACKAGING}/kraftlab.1.in
                OUTPUT_FILE ${GENERATED}/kraftlab.1 COMMAND_ERROR_IS_FATAL ANY)
install(FILES ${GENERATED}/commands.txt DESTINATION ${INSTALLED_ROOT}/labs/cli)
install(FILES ${GENERATED}/kraftlab.1 DESTINATION share/man/man1)
