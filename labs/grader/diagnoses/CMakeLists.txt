add_room(kraftlab_diagnoses EXCEPT shared)  # which is a part of kraftlab_model
target_link_libraries(kraftlab_diagnoses PUBLIC kraftlab_model)

add_executable(kraftlab-diagnose main.cc)
target_link_libraries(kraftlab-diagnose PRIVATE kraftlab_diagnoses kafka_client)
