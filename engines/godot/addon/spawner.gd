class_name EgregoreSpawner
extends Node
## Keeps an instance of a scene for each row of a table, or for each player, at its smoothed position.
##
## The instances are siblings of this node, in key order. If the scene's script has a variable [code]row[/code], it is
## set before [code]_ready[/code] and kept current.

## A new instance has entered the tree.
signal spawned(node: Node, row: Object)
## An instance's row is gone. The instance is freed at the end of this frame.
signal despawned(node: Node)

const _USUAL_POSITIONS: Array[String] = ["position", "at", "body.at"]
const _USUAL_ROTATIONS: Array[String] = ["rotation", "body.rotation"]

## The game's node. Empty: the first one among the autoloads, or else in the scene.
@export var connection: EgregoreConnection
## The table's name in GDScript, such as "coins". Empty: the players. Set it before the first frame.
@export var table := ""
## It is placed if its root is a [Node2D] or a [Node3D].
@export var scene: PackedScene
## Pixels or metres for each of the game's units.
@export var unit_size := 1.0
## The path of a vector, or of a record with x and y. Empty: position, at, body.at, or the row's own x, y and z.
@export var position_field := ""
## The path of a quaternion, a direction or an angle in radians. Empty: a quaternion in rotation or body.rotation.
@export var rotation_field := ""

var _table: EgregoreTable
var _nodes := {}
var _is_started := false
var _is_stale := true
var _has_paths := false
var _position_path: NodePath
var _rotation_path: NodePath


func _ready() -> void:
	# After the connection, and before the scripts that read the instances.
	process_priority = EgregoreConnection._PRIORITY + 1


func _process(_delta: float) -> void:
	if not _is_started:
		_start()
	if not is_processing():
		return
	if not _table:
		_sync(connection.get(&"players").duplicate())
	elif _is_stale or _table._is_smooth:
		_is_stale = false
		_sync(_table._smoothed())


## The instance for a row or a player; null if it has none.
func node_of(row: Object) -> Node:
	var node: Variant = _nodes.get(_key_of(row)) if row and _nodes else null
	return node if is_instance_valid(node) else null


func _start() -> void:
	_is_started = true
	if not connection:
		var nodes := get_tree().root.find_children("*", "", true, false)
		connection = nodes.filter(func(node: Node) -> bool: return node is EgregoreConnection).pop_front()
	if not connection or not scene:
		_stop("it needs a connection and a scene")
	elif table:
		var tables: Object = connection.get(&"tables")
		_table = tables.get(table) as EgregoreTable
		if _table:
			_table.changed.connect(func() -> void: _is_stale = true)
		else:
			_stop("there is no table '%s' among %s" % [table, _fields_of(tables)])


func _sync(rows: Array) -> void:
	var gone := _nodes.duplicate()
	var previous: Node = self
	for row: Object in rows:
		var key: Variant = _key_of(row)
		if not gone.erase(key):
			var node := scene.instantiate()
			_nodes[key] = node
			_apply(node, row)
			previous.add_sibling(node)
			spawned.emit(node, row)
		elif is_instance_valid(_nodes[key]):
			_apply(_nodes[key], row)
		# A script may have freed the instance, or moved it elsewhere.
		if is_instance_valid(_nodes[key]) and _nodes[key].get_parent() == get_parent():
			previous = _nodes[key]
	for key: Variant in gone:
		_nodes.erase(key)
		if is_instance_valid(gone[key]):
			gone[key].queue_free()
			despawned.emit(gone[key])


func _apply(node: Node, row: Object) -> void:
	if node is Node2D or node is Node3D:
		if not _has_paths:
			_find_paths(row)
		if is_processing():
			_place(node, row.get_indexed(_position_path) if _position_path else row)
			_turn(node, row.get_indexed(_rotation_path) if _rotation_path else null)
	if &"row" in node:
		node.row = row


# In 3D, a position without z lies on the ground.
func _place(node: Node, at: Variant) -> void:
	if node is Node2D:
		node.position = Vector2(at.x, at.y) * unit_size
	elif at is Vector3 or (at is Object and &"z" in at):
		node.position = Vector3(at.x, at.y, at.z) * unit_size
	else:
		node.position = Vector3(at.x, 0, at.y) * unit_size


func _turn(node: Node, turn: Variant) -> void:
	if turn is Quaternion:
		if node is Node2D:
			node.rotation = 2 * atan2(turn.z, turn.w)
		elif turn.length_squared() > 0:
			node.quaternion = turn.normalized()
	elif turn is float:
		node.rotation = turn if node is Node2D else Vector3(0, turn, 0)
	elif turn and node is Node2D:
		node.rotation = atan2(turn.y, turn.x)
	elif turn:
		node.rotation.y = atan2(-turn.x, -turn.z if turn is Vector3 else -turn.y)


func _find_paths(row: Object) -> void:
	_has_paths = true
	_position_path = _first_path(row, [position_field] if position_field else _USUAL_POSITIONS, _is_point)
	_rotation_path = _first_path(row, [rotation_field] if rotation_field else _USUAL_ROTATIONS, _is_turn)
	if not _position_path and (position_field or not _is_point(row)):
		_stop("set position_field to a position among %s" % [_fields_of(row)])
	elif rotation_field and not _rotation_path:
		_stop("set rotation_field to a quaternion, a vector or a float among %s" % [_fields_of(row)])


func _first_path(row: Object, fields: Array, fits: Callable) -> NodePath:
	for field: String in fields:
		var path := NodePath(field.replace(".", ":")).get_as_property_path()
		if fits.call(row.get_indexed(path)):
			return path
	return NodePath()


func _is_point(value: Variant) -> bool:
	return value is Vector2 or value is Vector3 or (value is Object and &"x" in value and &"y" in value)


func _is_turn(value: Variant) -> bool:
	return value is Quaternion or (rotation_field and (value is float or value is Vector2 or value is Vector3))


func _key_of(row: Object) -> Variant:
	return _table.call(&"_key_of", row) if _table else row.id


func _fields_of(record: Object) -> Array:
	return EgregoreConnection._Native.fields_of(record).keys()


func _stop(problem: String) -> void:
	push_error("Egregore: the spawner %s has stopped: %s." % [get_path(), problem])
	set_process(false)
