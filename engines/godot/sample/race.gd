extends Node3D
## Joins a race, steers the player and follows it. Usage: godot -- [SERVER [ROOM]]

const FULL_TILT = 127
const JUMP = 1
const SHOVE = 2
const CAMERA_OFFSET = Vector3(0, 6, 9)
const CAMERA_STIFFNESS = 8.0

@onready var world: Scramble = %World
@onready var camera: Camera3D = $Camera


func _ready() -> void:
	var arguments := OS.get_cmdline_user_args()
	if arguments.size() > 0:
		world.server = arguments[0]
	if arguments.size() > 1:
		world.room = arguments[1]
	enter()


func _process(delta: float) -> void:
	steer()
	if world.me:
		var target := world.me.position + CAMERA_OFFSET
		camera.position = target.lerp(camera.position, exp(-CAMERA_STIFFNESS * delta))


func _unhandled_input(event: InputEvent) -> void:
	if not event.is_action_pressed("start"):
		return
	if world.status == Scramble.ConnectionStatus.OFFLINE:
		enter()
	elif world.me:
		world.calls.start()


func enter() -> void:
	if world.room:
		world.join()
	else:
		world.find_match()


func steer() -> void:
	var tilt := Input.get_vector("left", "right", "forward", "back")
	world.input.x = roundi(tilt.x * FULL_TILT)
	world.input.y = roundi(tilt.y * FULL_TILT)
	world.input.buttons = 0
	if Input.is_action_pressed("jump"):
		world.input.buttons |= JUMP
	if Input.is_action_pressed("shove"):
		world.input.buttons |= SHOVE
