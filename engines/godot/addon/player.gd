class_name EgregorePlayer
extends RefCounted
## A player in one frame. The game's class adds the [code]state[/code] and the [code]input[/code] of its motion.

const _C = preload("header.gd")
const _Native = preload("native.gd")

## 32 hexadecimal digits, as in rows.
var id: String
## The player has chosen it, so show it without BBCode.
var name: String
## In the game's units. z is 0 in a 2D game.
var position: Vector3


func _init(bytes: PackedByteArray, at: int) -> void:
	id = _Native.read_peer(bytes, at + _C.PLAYER.ID)
	name = _Native.read_text(bytes, at + _C.PLAYER.NAME)
	position = _Native.read_position(bytes, at + _C.PLAYER.POSITION)
