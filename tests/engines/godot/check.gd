extends SceneTree
## The base of the tests: godot -s TEST.gd -- SERVER. A failed assertion is logged, and ends the test.

const PATIENCE_MS = 300_000

var server := OS.get_cmdline_user_args()[0]


func _initialize() -> void:
	await process_frame
	await call("run")
	print("The test has ended.")
	quit()


func until(condition: Callable) -> void:
	var deadline := Time.get_ticks_msec() + PATIENCE_MS
	while not condition.call():
		assert(Time.get_ticks_msec() < deadline, "The wait has timed out.")
		await process_frame


func add(world: EgregoreConnection) -> EgregoreConnection:
	world.server = server
	root.add_child(world)
	return world
